/** The web console's table component, and table cells that show a znode path or a session. */

import type { ComponentChildren } from 'preact';
import type { SessionName } from '../../console/api/shapes.ts';
import { linkTo } from '../base/links.ts';

const TAIL_LENGTH = 10;

interface TableProps {
  readonly label: string;
  /** A heading that starts with `#` is aligned to the right, without that sign. */
  readonly head: readonly string[];
  readonly rows: readonly (readonly [key: string, ...cells: ComponentChildren[]])[];
}

export function Table({ label, head, rows }: TableProps) {
  const classOf = (index: number) => (head[index]?.startsWith('#') ? 'number' : undefined);
  return (
    <div class="scroll" role="group" aria-label={label} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {head.map((text, index) => (
              <th scope="col" class={classOf(index)}>
                {text.replace('#', '')}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(([key, ...cells]) => (
            <tr key={key}>
              {cells.map((cell, index) => (
                <td class={classOf(index)}>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function PathLink({ path, target = path }: { path: string; target?: string }) {
  return (
    <a class="path" href={linkTo('tree', target)}>
      {path}
    </a>
  );
}

/** Takes the width that the other columns leave, and cuts the middle of a longer path. */
export function ShortPathLink({ path, target }: { path: string; target: string }) {
  const characters = [...path];
  return (
    <a class="path short" href={linkTo('tree', target)} title={path}>
      <span>{characters.slice(0, -TAIL_LENGTH).join('')}</span>
      <span>{characters.slice(-TAIL_LENGTH).join('')}</span>
    </a>
  );
}

export function SessionLabel({ session: { alias, id } }: { session: SessionName }) {
  const hint = id === null ? 'Session alias. Only administrators see the real ID' : 'Session ID';
  return <code title={hint}>{id ?? `#${alias}`}</code>;
}
