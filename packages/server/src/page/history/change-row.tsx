/**
 * A row of the History view that shows one change. The user can expand the row to see a diff and to
 * restore the earlier state.
 */

import { useState } from 'preact/hooks';
import type { HistoryRow } from '../../console/api/shapes.ts';
import { counted } from '../../host/amount-text.ts';
import { dateText } from '../base/format.ts';
import { useReply } from '../base/requests.ts';
import { Difference, ValueDifference } from '../parts/difference.tsx';
import { Empty, StatusOf } from '../parts/states.tsx';
import { SessionLabel } from '../parts/table.tsx';
import { RestoreDialog } from './restore-dialog.tsx';

const KINDS = {
  created: ['created', 'good'],
  changed: ['changed', 'accent'],
  acl: ['ACL', 'warn'],
  deleted: ['deleted', 'bad'],
} as const;

interface RowProps {
  readonly root: string;
  readonly row: HistoryRow;
  readonly allowsEdits: boolean;
}

export function ChangeRow({ root, row, allowsEdits }: RowProps) {
  const [isOpen, setOpen] = useState(false);
  const [label, tone] = KINDS[row.kind];
  const { belowCount } = row;
  return (
    <li>
      <details onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>
          <time>{dateText(row.timeMs)}</time>
          <span>
            <span class={`badge ${tone}`}>
              {row.kind === 'created' && row.before !== null ? 'replaced' : label}
            </span>
          </span>
          <span class="path">
            {row.path}{' '}
            {belowCount > 0 && <small>after {counted(belowCount, 'deletion')} below it</small>}
          </span>
          <span class="author">
            {row.user} <SessionLabel session={row.session} />
          </span>
        </summary>
        {isOpen && <Change root={root} row={row} allowsEdits={allowsEdits} />}
      </details>
    </li>
  );
}

function Change({ root, row, allowsEdits }: RowProps) {
  const isLarge = row.kind !== 'acl' && [row.before, row.after].some((one) => one?.value === null);
  const reply = useReply(
    'history',
    isLarge ? { path: root, until: row.cursor, isOne: true } : null,
  );
  const whole = isLarge ? reply.data?.rows[0] : row;
  const [restored, setRestored] = useState<string | null>(null);
  const restore = (path: string, text: string) => (
    <button type="button" onClick={() => setRestored(path)}>
      {text}
    </button>
  );
  const isUndeletion = restored === row.path && row.kind === 'deleted';
  return (
    <div class="stack change">
      <StatusOf of={reply} />
      {reply.data?.rows.length === 0 && <Empty>This change is no longer available.</Empty>}
      {row.kind === 'acl' && (
        <Difference
          before={row.before?.acl.join('\n') ?? ''}
          after={row.after?.acl.join('\n') ?? ''}
        />
      )}
      {row.kind !== 'acl' && whole !== undefined && (
        <ValueDifference before={whole.before?.value ?? null} after={whole.after?.value ?? null} />
      )}
      <div class="line">
        {allowsEdits &&
          row.before !== null &&
          !row.isEphemeral &&
          restore(row.path, row.kind === 'deleted' ? 'Bring it back' : 'Restore the earlier state')}
        {allowsEdits &&
          root !== row.path &&
          root !== '/' &&
          restore(root, `Restore all of ${root} to before this change`)}
        <small>
          Transaction <code>{row.zxid}</code>
        </small>
      </div>
      {restored !== null && (
        <RestoreDialog
          path={restored}
          beforeZxid={row.zxid}
          deleter={isUndeletion ? row.session.alias : ''}
          onClose={() => setRestored(null)}
        />
      )}
    </div>
  );
}
