/** The Clients view: the busiest clients and paths, the locks, and all sessions. */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { BusyRow, SessionRow } from '../../console/api/shapes.ts';
import { sizeText } from '../../host/amount-text.ts';
import { ageText, countText } from '../base/format.ts';
import { useReply } from '../base/requests.ts';
import { Choice, Filter } from '../parts/fields.tsx';
import { LockQueue } from '../parts/lock-queue.tsx';
import { Card, Empty, Notes, StatusOf } from '../parts/states.tsx';
import { PathLink, SessionLabel, ShortPathLink, Table } from '../parts/table.tsx';
import { SessionDialog } from './session-dialog.tsx';

const LIST_MS = 5000;
const ORDERS = { requests: 'Requests', bytes: 'Bytes' };
const RATES = ['#Requests/s', '#Bytes/s'];
const SESSION_HEAD = [
  'Session',
  'Client',
  'Member',
  '#Connected for',
  '#Timeout',
  '#Requests',
  '#Ephemerals',
];

export function ClientsView({ allowsEdits }: { allowsEdits: boolean }) {
  return (
    <>
      <div class="title">
        <h1>Clients</h1>
      </div>
      <Busiest />
      <Locks />
      <Sessions allowsEdits={allowsEdits} />
    </>
  );
}

function Busiest() {
  const [order, setOrder] = useState<keyof typeof ORDERS>('requests');
  const reply = useReply('activity', { order }, LIST_MS);
  const { clients = [], paths = [], notes } = reply.data ?? {};
  const cells = ({ operation, path, requests, bytes }: BusyRow, client?: ComponentChildren) => [
    <div class="busy">
      {client}
      <span>
        {operation}{' '}
        {path !== null && <ShortPathLink path={path} target={path.replace(/\/\*$/, '') || '/'} />}
      </span>
    </div>,
    countText(requests),
    sizeText(Math.round(bytes)),
  ];
  const idle = reply.data !== null && clients.length === 0 && (
    <Empty>No requests are reported.</Empty>
  );
  const clientRows = clients.map((row) => {
    const client = (
      <span>
        <code>{row.address}</code> <small title={row.user ?? ''}>{row.user}</small>{' '}
        {row.isConsole && <span class="badge">this console</span>}
      </span>
    );
    return [row.address, ...cells(row, client)] as const;
  });
  return (
    <div class="pair">
      <Card
        title="Busiest clients"
        tools={<Choice label="Sort by" value={order} options={ORDERS} onChange={setOrder} />}
      >
        <StatusOf of={reply} />
        {idle}
        {clients.length > 0 && (
          <Table
            label="Busiest clients"
            head={['Client, mostly doing', ...RATES]}
            rows={clientRows}
          />
        )}
        <Notes notes={notes} />
      </Card>
      <Card title="Busiest paths">
        {idle}
        {paths.length > 0 && (
          <Table
            label="Busiest paths"
            head={['Operation', ...RATES]}
            rows={paths.map((row, index) => [String(index), ...cells(row)])}
          />
        )}
      </Card>
    </div>
  );
}

function Locks() {
  const reply = useReply('locks', {}, LIST_MS);
  const { locks, notes } = reply.data ?? {};
  return (
    <Card title="Locks and elections">
      <StatusOf of={reply} />
      {locks?.length === 0 && notes?.length === 0 && (
        <Empty>No client holds a lock that you may see.</Empty>
      )}
      {locks?.map((lock) => (
        <div key={lock.path} class="lock">
          <h3>
            <PathLink path={lock.path} />
          </h3>
          <LockQueue lock={lock} />
        </div>
      ))}
      <Notes notes={notes} />
    </Card>
  );
}

function Sessions({ allowsEdits }: { allowsEdits: boolean }) {
  const [filter, setFilter] = useState('');
  const [opened, setOpened] = useState<SessionRow | null>(null);
  const reply = useReply('sessions', { filter: filter.trim().replace(/^#/, '') }, LIST_MS);
  const { rows = [], count = 0, notes } = reply.data ?? {};
  const cells = (row: SessionRow) =>
    [
      row.session.alias,
      <button type="button" class="link" onClick={() => setOpened(row)}>
        <SessionLabel session={row.session} />
      </button>,
      <code>{row.address ?? '–'}</code>,
      <code>{row.member ?? '–'}</code>,
      row.sinceMs === null ? '–' : ageText(row.sinceMs),
      row.timeoutMs === null ? '–' : `${row.timeoutMs / 1000} s`,
      countText(row.requestCount),
      countText(row.ephemeralCount),
    ] as const;
  return (
    <Card
      title="Sessions"
      tools={<Filter label="Filter by address or session" value={filter} onChange={setFilter} />}
    >
      <StatusOf of={reply} />
      {reply.data !== null && count === 0 && <Empty>No sessions are listed.</Empty>}
      {count > 0 && <Table label="Sessions" head={SESSION_HEAD} rows={rows.map(cells)} />}
      {count > rows.length && (
        <p class="foot">
          The {rows.length} with the most requests, of {countText(count)}.
        </p>
      )}
      <Notes notes={notes} />
      {opened !== null && (
        <SessionDialog row={opened} allowsEdits={allowsEdits} onClose={() => setOpened(null)} />
      )}
    </Card>
  );
}
