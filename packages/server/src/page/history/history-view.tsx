/**
 * The History view lists the changes in a subtree, newest first. The changes are read from a backup
 * or a data directory.
 */

import { useState } from 'preact/hooks';
import type { ChangeFilter, ConsoleInfo } from '../../console/api/shapes.ts';
import { useReply } from '../base/requests.ts';
import { PathForm } from '../parts/fields.tsx';
import { Card, Empty, Notes, StatusOf } from '../parts/states.tsx';
import { FilterForm } from './change-filter.tsx';
import { ChangeRow } from './change-row.tsx';

export function HistoryView({ path, info }: { path: string; info: ConsoleInfo }) {
  return (
    <>
      <div class="title">
        <h1>History</h1>
        {info.hasHistory && <PathForm key={path} view="history" path={path} />}
      </div>
      {info.hasHistory ? (
        <Changes key={path} path={path} allowsEdits={info.allowsEdits} />
      ) : (
        <Card title="No history is configured">
          <Empty>
            Start the console with <code>--history</code> and a scheduled backup or a server's data
            directory. You can then see each change of a znode, and bring back deleted ones.
          </Empty>
        </Card>
      )}
    </>
  );
}

function Changes({ path, allowsEdits }: { path: string; allowsEdits: boolean }) {
  /** The cursors of the pages that lead to the one that is shown. */
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const [filter, setFilter] = useState<ChangeFilter>({});
  const reply = useReply('history', { path, until: cursors.at(-1) ?? '', isOne: false, ...filter });
  const onApply = (next: ChangeFilter): void => {
    setFilter(next);
    setCursors([]);
  };
  const page = reply.isBusy ? null : reply.data;
  const older = page?.older ?? null;
  const tools = (
    <>
      <button type="button" onClick={reply.reload}>
        Refresh
      </button>
      <button
        type="button"
        disabled={cursors.length === 0}
        onClick={() => setCursors(cursors.slice(0, -1))}
      >
        Newer
      </button>
      <button
        type="button"
        disabled={older === null}
        onClick={() => setCursors([...cursors, older ?? ''])}
      >
        Older
      </button>
    </>
  );
  return (
    <Card title={`Changes in ${path}`} tools={tools}>
      <FilterForm onApply={onApply} />
      <StatusOf of={{ ...reply, data: page }} />
      {page?.rows.length === 0 && (
        <Empty>This part of the log has no matching changes that you may see.</Empty>
      )}
      <ol class="changes">
        {page?.rows.map((row) => (
          <ChangeRow
            key={row.cursor}
            root={path}
            row={row}
            allowsEdits={allowsEdits}
            onUndone={reply.reload}
          />
        ))}
      </ol>
      <Notes notes={page?.notes} />
    </Card>
  );
}
