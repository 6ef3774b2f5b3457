/** Shows the holders and the waiters of one lock or election, in order. */

import type { Lock } from '../../console/api/shapes.ts';
import { ageText, countText } from '../base/format.ts';
import { SessionLabel, Table } from './table.tsx';

export function LockQueue({ lock: { path, count, contenders } }: { lock: Lock }) {
  const rows = contenders.map(({ name, isHolder, isShared, details }) => {
    const state = (
      <span class={`badge ${isHolder ? 'good' : ''}`} title={name}>
        {isHolder ? 'holds' : 'waits'}
        {isShared && ' (read)'}
      </span>
    );
    if (details === null) return [name, state, 'Not available', '', '', ''] as const;
    const { address, session, label, sinceMs } = details;
    const client = <code>{address ?? 'unknown'}</code>;
    return [
      name,
      state,
      client,
      <SessionLabel session={session} />,
      label,
      ageText(sinceMs),
    ] as const;
  });
  return (
    <>
      <Table
        label={`Contenders for ${path}`}
        head={['State', 'Client', 'Session', 'Data', '#In queue for']}
        rows={rows}
      />
      {count > rows.length && <p class="foot">and {countText(count - rows.length)} more</p>}
    </>
  );
}
