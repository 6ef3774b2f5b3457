/** Shows the ephemerals and the data watches of one session, and ends it on confirmation. */

import { useState } from 'preact/hooks';
import type { PathList, SessionRow } from '../../console/api/shapes.ts';
import { countText } from '../base/format.ts';
import { useAction, useReply } from '../base/requests.ts';
import { type CallOptions, call } from '../base/server.ts';
import { Dialog } from '../parts/dialog.tsx';
import { Notes, Notice, StatusOf } from '../parts/states.tsx';
import { PathLink, SessionLabel } from '../parts/table.tsx';

interface Props {
  readonly row: SessionRow;
  readonly allowsEdits: boolean;
  readonly onClose: () => void;
}

export function SessionDialog({ row, allowsEdits, onClose }: Props) {
  const { alias } = row.session;
  const reply = useReply('session', { alias });
  const action = useAction();
  const [step, setStep] = useState<'showing' | 'confirming' | 'ended'>('showing');
  const end = async (options: CallOptions): Promise<void> => {
    await call('end-session', { alias }, options);
    setStep('ended');
  };
  const shown = step === 'ended' ? null : reply.data;
  const ask = (
    <button type="button" onClick={() => setStep('confirming')}>
      End session…
    </button>
  );
  return (
    <Dialog
      title={`Session of ${row.address ?? 'an unknown client'}`}
      submit={step === 'confirming' ? 'End this session' : null}
      isDangerous
      action={action}
      more={allowsEdits && step === 'showing' && ask}
      close="Close"
      onSubmit={() => action.run(end)}
      onClose={onClose}
    >
      <p>
        <SessionLabel session={row.session} /> {row.member !== null && `on ${row.member}`}
      </p>
      <StatusOf of={reply} />
      <StatusOf of={action} />
      {step === 'confirming' && (
        <Notice tone="warn">
          This deletes the ephemerals of the session, so its client loses its locks and
          registrations at once. The client sees an expiry, and may open a new session.
        </Notice>
      )}
      {step === 'ended' && <p role="status">The session has ended, and its ephemerals are gone.</p>}
      {shown !== null && <Paths title="Ephemerals" list={shown.ephemerals} />}
      {shown !== null && <Paths title="Data watches" list={shown.watches} />}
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
