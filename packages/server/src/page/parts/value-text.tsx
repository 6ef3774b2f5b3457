/** Shows the value of a znode as text, indented and coloured JSON, or a hexadecimal dump. */

import { useMemo, useState } from 'preact/hooks';
import type { Draft } from '../../console/api/shapes.ts';
import { indentJson } from '../../subtree/json-layout.ts';
import { hexDump } from '../base/format.ts';
import { Empty } from './states.tsx';

/** A browser needs seconds to lay out a longer text. */
const SHOWN_LENGTH_MAX = 100_000;
const COLOURED_LENGTH_MAX = 30_000;
const JSON_TOKEN = /("(?:[^"\\]|\\.)*":?|-?\d[\d.eE+-]*|true|false|null)/;

/** Indentation can make a text a hundred times longer, so long ones are left as they are. */
export function indented({ form, text }: Draft): string {
  return form === 'json' && text.length <= SHOWN_LENGTH_MAX ? indentJson(text) : text;
}

export function ValueText({ value, isRaw = false }: { value: Draft; isRaw?: boolean }) {
  const [isWhole, setWhole] = useState(false);
  const isCut = !isWhole && value.text.length > SHOWN_LENGTH_MAX;
  const content = useMemo(() => {
    const text = isCut ? value.text.slice(0, SHOWN_LENGTH_MAX) : value.text;
    if (value.form === 'binary') return hexDump(text);
    return value.form === 'json' && !isRaw && !isCut ? coloured(indented(value)) : text;
  }, [value, isRaw, isCut]);
  if (value.form === 'null') return <Empty>No data (null).</Empty>;
  if (value.text === '') return <Empty>The data is empty.</Empty>;
  return (
    <>
      <pre class={`value ${value.form}`} role="group" aria-label="Data" tabIndex={0}>
        {content}
      </pre>
      {isCut && (
        <p class="foot">
          Only the beginning is shown.{' '}
          <button type="button" onClick={() => setWhole(true)}>
            Show all
          </button>
        </p>
      )}
    </>
  );
}

function coloured(json: string) {
  if (json.length > COLOURED_LENGTH_MAX) return json;
  return json.split(JSON_TOKEN).map((token, index) => {
    if (index % 2 === 0) return token;
    const kind = token.startsWith('"') ? 'string' : 'literal';
    return <span class={token.endsWith(':') ? 'key' : kind}>{token}</span>;
  });
}
