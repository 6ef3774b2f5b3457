/**
 * Compares the cleanup of container and TTL znodes with Apache's: which znodes are deleted, which
 * watch events fire, and how many zxids are used. No check depends on the exact time of a sweep.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AddWatchMode, CreateMode, OpCode } from '@zabra/protocol';
import {
  type ConnectStep,
  connectStep,
  type Field,
  type Request,
  type Step,
} from '../differential/program.ts';
import { ServerRun } from '../differential/server-run.ts';
import { type Entry, renderEntry } from '../differential/transcript.ts';
import { plainCreate, versioned } from '../differential/write-requests.ts';
import { TestEnsemble } from '../process/ensemble.ts';
import type { ServerKind, ServerProcess } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { ownRefusedZxids } from './refused-zxids.ts';

const APACHE = 'apache-3.10.0';
const FLAGS = '-Dznode.container.checkIntervalMs=500';
const EXTRA = ['extendedTypesEnabled=true'];
const LONG_MS = 1_000_000;
/** A TTL long enough to create the children before a sweep, even if the machine stalls. */
const PARENT_MS = 4000;

interface Call {
  readonly opcode: number;
  readonly fields: readonly Field[];
}

function ttl(path: string, ttlMs: number): Call {
  const plain = plainCreate(path, 'x', CreateMode.PERSISTENT_WITH_TTL);
  return { opcode: OpCode.createTTL, fields: [...plain.fields, { t: 'long', v: ttlMs }] };
}

function container(path: string): Call {
  return { ...plainCreate(path, 'x', CreateMode.CONTAINER), opcode: OpCode.createContainer };
}

const remove = (path: string): Call => versioned(OpCode.delete, path, -1);
const create = (path: string, flags = 0): Call => plainCreate(path, 'x', flags);

/** The calls of each phase, and the children that remain after all eligible znodes are swept. */
const PHASES: readonly { readonly calls: readonly Call[]; readonly left: string }[] = [
  {
    calls: [
      container('$/never-used'),
      container('$/busy'),
      create('$/busy/x'),
      container('$/nested'),
      container('$/nested/in'),
      create('$/nested/in/x'),
      remove('$/nested/in/x'),
      ttl('$/long', LONG_MS),
      ttl('$/short', 1),
      ttl('$/parent', PARENT_MS),
      create('$/parent/x'),
      create('$/parent/mine', CreateMode.EPHEMERAL),
    ],
    left: '["busy" "long" "never-used" "parent"]',
  },
  { calls: [remove('$/parent/x'), remove('$/busy/x')], left: '["long" "never-used" "parent"]' },
  { calls: [remove('$/parent/mine')], left: '["long" "never-used"]' },
];

const WORKER = 0;
const WATCHER = 1;

function connect(slot: number): ConnectStep {
  return connectStep(slot, { kind: 'new', label: `s${slot}` }, 30_000);
}

function batch(slot: number, calls: readonly Call[]): Step {
  const requests = calls.map((call, index): Request => ({ ...call, xid: index + 1, cut: 0 }));
  return { kind: 'batch', parts: [{ slot, requests }], pieces: 1 };
}

/** Returns each phase's watch events, ignoring their order, and its last zxid. */
async function storyOf(kind: ServerKind): Promise<string[]> {
  const story: string[] = [];
  const environment = { JAVA_TOOL_OPTIONS: FLAGS, SERVER_JVMFLAGS: FLAGS };
  await TestEnsemble.run({ kinds: [kind], extra: EXTRA, environment }, async (ensemble) => {
    await ensemble.start();
    const [server] = ensemble.servers as [ServerProcess];
    const run = await ServerRun.begin(server.clientPort, '/sweeps');
    const watch: Field[] = [
      { t: 'path', v: '$' },
      { t: 'int', v: AddWatchMode.PERSISTENT_RECURSIVE },
    ];
    for (const slot of [WORKER, WATCHER]) await run.perform(connect(slot));
    await run.perform(batch(WATCHER, [{ opcode: OpCode.addWatch, fields: watch }]));
    for (const { calls, left } of PHASES) {
      const heard: Entry[] = [];
      const ask = async (asked: readonly Call[]): Promise<string> => {
        const seen = await run.perform(batch(WORKER, asked));
        heard.push(...(seen[WATCHER] ?? []).filter(({ kind: what }) => what === 'event'));
        return (seen[WORKER] ?? []).map(renderEntry).join('\n');
      };
      story.push(...((await ask(calls)).match(/err -?\d+/g) ?? []));
      const list: Field[] = [
        { t: 'path', v: '$' },
        { t: 'bool', v: false },
      ];
      await waitFor(`only ${left} to be left`, 20_000, async () => {
        return (await ask([{ opcode: OpCode.getChildren, fields: list }])).includes(left);
      });
      story.push(...heard.map(({ body }) => body).toSorted());
      // Apache's sweep may repeat a deletion that is not applied yet. Each repeat consumes a zxid
      // and has no effect, and their number is nondeterministic.
      const refused = kind === APACHE ? ownRefusedZxids(server) : [];
      const count = refused.filter((zxid) => zxid <= run.lastZxid).length;
      story.push(`zxid ${run.lastZxid - count}`);
    }
  });
  return story;
}

describe('the sweep of containers and TTL znodes', { concurrency: 1 }, () => {
  it('deletes the same znodes as Apache, with the same events and zxid count', async () => {
    const apache = await storyOf(APACHE);
    assert.deepEqual(await storyOf('zabra'), apache);
    assert.ok(apache.includes('type 2 state 3 "$/nested"'), apache.join('\n'));
  });
});
