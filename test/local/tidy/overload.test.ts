/** Keeps the manual's tables about overload equal to the code. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JUTE_MAXBUFFER_DEFAULT } from '@zabra/protocol';
import { type Caps, capsOf } from '#server/peer/overload/budget.js';
import { levelAfter, RESERVE_LEFT, reserveOf } from '#server/peer/overload/disk-policy.js';
import { Level, PRESSURE, type Row } from '#server/peer/overload/pressure.js';
import { expectTable } from './generated-table.ts';

const MIB = 2 ** 20;

const REQUESTS: Readonly<Record<keyof typeof PRESSURE, string>> = {
  growth: 'a write that adds data',
  largeUpdate: 'a large write that adds no data',
  smallUpdate: 'a small write that adds no data',
  container: 'a small container or `setACL`',
  lock: 'a small ephemeral; a multi that replaces data',
  deletion: 'a delete of an existing znode',
  manyWatches: 'a watch of a client that is not light',
  manyConnections: 'a connection from an address that has four',
  fewWatchesOrConnections: 'any other watch, or connection except from loopback',
};

const WHEN: Readonly<Record<'memory' | 'clients', Readonly<Record<number, string>>>> = {
  memory: {
    [Level.FULL]: 'full',
    [Level.SCARCE]: 'half of the reserve left',
    [Level.SPENT]: 'reserve spent',
  },
  clients: {
    [Level.LOW]: '`clients` low',
    [Level.FULL]: '`clients` nearly full',
    [Level.SPENT]: '`clients` full',
  },
};

function requestsAt(isChosen: (row: Row) => boolean): [request: string, row: Row][] {
  return Object.entries<Row>(PRESSURE)
    .filter(([, row]) => isChosen(row))
    .map(([name, row]) => [REQUESTS[name as keyof typeof PRESSURE], row]);
}

test('limits.md prints what is refused for memory', () => {
  const rows = requestsAt((row) => (row.memory ?? row.clients) !== undefined).map(
    ([request, { memory = 0, clients = 0 }]) =>
      `| ${request} | ${WHEN.memory[memory] ?? WHEN.clients[clients]} |`,
  );
  const head = ['| request | refused for memory |', '| --- | --- |'];
  expectTable('docs/reference/limits.md', 'pressure', [...head, ...rows].join('\n'));
});

/** The worked example of limits.md, with this much free space. */
function exampleDisk(freeBytes: number) {
  const space = { freeBytes, sizeBytes: 10 * 1024 * MIB };
  return {
    log: space,
    snap: space,
    isShared: true,
    snapshotBytes: 300 * MIB,
    deletionBytes: 100 * MIB,
    hasAutopurge: true,
    purgingBytes: 0,
    storedBytes: Number.POSITIVE_INFINITY,
  };
}

test('limits.md prints the disk policy', () => {
  const { log, snapshotBytes, deletionBytes } = exampleDisk(0);
  const term = (factor: number, name: string): string[] => {
    if (factor === 0) return [];
    return [
      factor < 1 ? `*${name}*/${1 / factor}` : `${factor === 1 ? '' : `${factor} `}*${name}*`,
    ];
  };
  /** The first of `levels` begins below s S + d D + r R. */
  const row = (s: number, d: number, r: number, ...levels: [number, ...number[]]): string => {
    const bytes = s * snapshotBytes + d * deletionBytes + r * reserveOf(log);
    assert.ok(levelAfter(exampleDisk(bytes), 0) < levels[0]);
    assert.ok(levels.includes(levelAfter(exampleDisk(bytes - 1), 0)));
    const formula = [...term(s, 'S'), ...term(d, 'D'), ...term(r, 'R')].join(' + ');
    const state = levels[0] === Level.LOW ? 'low' : 'full';
    const refused = requestsAt(({ disk = 0 }) => levels.includes(disk)).map(([request]) => request);
    const example = `${(bytes / MIB).toLocaleString('en')} MiB`;
    return `| ${formula} | ${example} | ${state} | ${refused.join('; ') || 'nothing'} |`;
  };
  const table = [
    '| free space below | example | state | what is refused from there on |',
    '| --- | ---: | --- | --- |',
    row(2, 1, RESERVE_LEFT.ample, Level.LOW),
    row(1, 1, RESERVE_LEFT.growth, Level.FULL, Level.TIGHT),
    row(1, 1, RESERVE_LEFT.smallUpdate, Level.SCARCE),
    row(0, 1, RESERVE_LEFT.lock, Level.CRITICAL),
    row(0, 0, RESERVE_LEFT.log, Level.SPENT),
  ];
  expectTable('docs/reference/limits.md', 'disk', table.join('\n'));
});

test('limits.md prints the accounts of a full server', () => {
  const limitMibs = [192, 512, 1024, 2048, 8192];
  const demands = { operationBytes: 0, clientBytes: 0, messageBytes: JUTE_MAXBUFFER_DEFAULT };
  const all = limitMibs.map((mib) => {
    const limit = { limitBytes: mib * MIB, source: '' };
    const { capacityBytes: dataBytes } = capsOf(limit, { ...demands, dataBytes: 0 });
    return capsOf(limit, { ...demands, dataBytes });
  });
  const cell = (bytes: number): string => Math.round(bytes / MIB).toLocaleString('en');
  const row = (name: string, key: keyof Caps): string =>
    `| ${name} | ${all.map((caps) => cell(caps[key])).join(' | ')} |`;
  const table = [
    `| memory limit, MiB | ${limitMibs.map((mib) => mib.toLocaleString('en')).join(' | ')} |`,
    `| --- |${' ---: |'.repeat(limitMibs.length)}`,
    row('`data`: the *capacity* for znodes, ACLs and sessions', 'capacityBytes'),
    row('its reserve', 'reserveBytes'),
    row('`clients`: connections and watches', 'clientBytes'),
    row('`operation`: the longest child list, closing a session', 'operationBytes'),
    row('each of `input`, `output`, `replication` and `snapshot`', 'bufferBytes'),
  ];
  expectTable('docs/reference/limits.md', 'accounts', table.join('\n'));
});
