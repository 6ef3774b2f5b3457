/** Shows the ephemerals and the data watches of one session. */

import type { PathList, SessionRow } from '../../console/api/shapes.ts';
import { countText } from '../base/format.ts';
import { useReply } from '../base/requests.ts';
import { Dialog } from '../parts/dialog.tsx';
import { Notes, StatusOf } from '../parts/states.tsx';
import { PathLink, SessionLabel } from '../parts/table.tsx';

export function SessionDialog({ row, onClose }: { row: SessionRow; onClose: () => void }) {
  const reply = useReply('session', { alias: row.session.alias });
  return (
    <Dialog
      title={`Session of ${row.address ?? 'an unknown client'}`}
      submit={null}
      close="Close"
      onClose={onClose}
    >
      <p>
        <SessionLabel session={row.session} /> {row.member !== null && `on ${row.member}`}
      </p>
      <StatusOf of={reply} />
      {reply.data !== null && <Paths title="Ephemerals" list={reply.data.ephemerals} />}
      {reply.data !== null && <Paths title="Data watches" list={reply.data.watches} />}
    </Dialog>
  );
}

function Paths({ title, list: { paths, count, note } }: { title: string; list: PathList }) {
  return (
    <>
      <h3>
        {title} {(note === null || count > 0) && `(${countText(count)})`}
      </h3>
      <Notes notes={note === null ? [] : [note]} />
      <ul class="hits">
        {paths.map((path) => (
          <li>
            <PathLink path={path} />
          </li>
        ))}
      </ul>
      {count > paths.length && (
        <small>
          {countText(count - paths.length)} not shown: they are protected, or there are too many.
        </small>
      )}
    </>
  );
}
