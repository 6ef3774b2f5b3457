/** The Ensemble view: health, charts, members and the timeline. */

import { useState } from 'preact/hooks';
import type { EnsembleState, MemberRow, TimelineEvent } from '../../console/api/shapes.ts';
import { counted, sizeText } from '../../host/amount-text.ts';
import { countText, dateText } from '../base/format.ts';
import { useReply } from '../base/requests.ts';
import { Card, Empty, Notes, Notice, StatusOf } from '../parts/states.tsx';
import { Table } from '../parts/table.tsx';
import { Chart } from './chart.tsx';

const REFRESH_MS = 2000;
const EVENTS_AT_FIRST = 20;
const MEMBER_HEAD = [
  'Member',
  'Role',
  'Version',
  'Last zxid',
  '#Lag',
  '#Clients',
  '#Watches',
  '#Data',
  'Memory',
  '#Disk headroom',
];

export function EnsembleView() {
  const reply = useReply('ensemble', {}, REFRESH_MS);
  const state = reply.data;
  return (
    <>
      <div class="title">
        <h1>Ensemble</h1>
        {state !== null && reply.error === null && <Health state={state} />}
      </div>
      <StatusOf of={reply} />
      {state !== null && (
        <>
          {state.faults.map((text) => (
            <Notice key={text} tone="bad">
              {text}
            </Notice>
          ))}
          {state.warnings.map((text) => (
            <Notice key={text} tone="warn">
              {text}
            </Notice>
          ))}
          <div class="charts">
            <Chart title="Requests per second" samples={state.samples} measure="requests" />
            <Chart title="Writes per second" samples={state.samples} measure="writes" />
            <Chart title="Connections" samples={state.samples} measure="clients" />
            <Chart title="Znodes" samples={state.samples} measure="znodes" />
          </div>
          <Card title="Members">
            <Table label="Members" head={MEMBER_HEAD} rows={state.members.map(memberRow)} />
            {state.notes.length > 0 && (
              <details class="foot">
                <summary>
                  {counted(state.notes.length, 'note')} on what the members do not report
                </summary>
                <Notes notes={state.notes} />
              </details>
            )}
          </Card>
          <Timeline events={state.timeline} />
        </>
      )}
    </>
  );
}

function Health({ state: { members, faults, warnings } }: { state: EnsembleState }) {
  const serving = members.filter(({ role }) => role !== null).length;
  const word = faults.length > 0 ? 'Needs attention' : 'Healthy';
  const tone = faults.length > 0 ? 'bad' : warnings.length > 0 ? 'warn' : 'good';
  return (
    <span class={`badge ${tone}`}>
      {serving === 0 ? 'Not serving' : word} · {serving} of {members.length} serving
    </span>
  );
}

function memberRow(member: MemberRow) {
  const { address, sid, role, memoryRatio, dataBytes, diskHeadroomBytes } = member;
  const tone = role === null ? 'bad' : role === 'leader' ? 'accent' : '';
  const size = (bytes: number | null) => (bytes === null ? '–' : sizeText(Math.max(0, bytes)));
  const memory = memoryRatio !== null && (
    <>
      <meter value={memoryRatio} high={0.8} optimum={0} aria-hidden="true" />{' '}
      {Math.round(memoryRatio * 100)}%
    </>
  );
  return [
    address,
    <>
      <code>{address}</code> {sid !== null && <small>server {sid}</small>}
    </>,
    <span class={`badge ${tone}`} title={member.reason}>
      {role ?? 'down'}
    </span>,
    member.version ?? '–',
    <code>{member.zxid || '–'}</code>,
    member.lag || '–',
    countText(member.clientCount),
    countText(member.watchCount),
    size(dataBytes),
    memory || '–',
    size(diskHeadroomBytes),
  ] as const;
}

function Timeline({ events }: { events: readonly TimelineEvent[] }) {
  const [isWhole, setWhole] = useState(false);
  const shown = isWhole ? events : events.slice(0, EVENTS_AT_FIRST);
  return (
    <Card title="Timeline">
      {events.length === 0 && <Empty>No elections or repairs since the console started.</Empty>}
      <ol class="timeline">
        {shown.map(({ timeMs, member, level, text, isReported }) => (
          <li class={level}>
            <time>{dateText(timeMs)}</time>
            <code>{member}</code>
            <span>
              {text} {!isReported && <small>seen by the console</small>}
            </span>
          </li>
        ))}
      </ol>
      {shown.length < events.length && (
        <p class="foot">
          <button type="button" onClick={() => setWhole(true)}>
            Show all {events.length} events
          </button>
        </p>
      )}
    </Card>
  );
}
