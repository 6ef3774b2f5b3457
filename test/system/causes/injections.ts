/** Injects each cause of a finding into one member of a running ensemble. Needs root. */

import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { ZooKeeperClient } from '@zabra/client';
import { JuteWriter, OpCode } from '@zabra/protocol';
import type { Cause } from '#server/remote/findings.js';
import type { ProxiedEnsemble } from '../../integration/chaos/proxied-ensemble.ts';
import { RawClient } from '../../integration/process/raw-client.ts';
import type { ServerProcess } from '../../integration/process/server-process.ts';
import { stoppedBy } from '../../integration/process/test-disk.ts';
import { waitFor } from '../../integration/process/wait-for.ts';

export interface Scene {
  readonly victim: ServerProcess;
  readonly sid: number;
  readonly network: ProxiedEnsemble;
  readonly client: ZooKeeperClient;
  /** Aborted when the fault must end. */
  readonly signal: AbortSignal;
}

export interface Injection {
  readonly name: string;
  readonly cause: Cause;
  readonly sparesLeader?: true;
  /** Called for each server before it starts. */
  prepare?(server: ServerProcess): void;
  /** Returns, or resolves, once the cause exists. */
  inject(scene: Scene): unknown;
}

const MOUNT = 'mount -t tmpfs -o size=4g tmpfs "$0" && exec "$@"';
/** TCP waits at least this long before it sends a lost segment again. */
const RETRANSMISSION_MS = 200;
const diskFileOf = ({ configFile }: ServerProcess): string => join(dirname(configFile), 'slow');
const dataOf = ({ configFile }: ServerProcess): string =>
  join(dirname(configFile), 'data/version-2');

async function starve({ victim, signal }: Scene): Promise<void> {
  while (!signal.aborted) {
    victim.freeze(true);
    await pause(350);
    victim.freeze(false);
    await pause(50);
  }
}

export const INJECTIONS: readonly Injection[] = [
  {
    name: 'a disk that takes 150 ms for a write',
    cause: 'slow-disk',
    prepare: (server) => Object.assign(server.environment, stoppedBy(diskFileOf(server))),
    inject: ({ victim }) => writeFileSync(diskFileOf(victim), '150'),
  },
  {
    name: 'links with a delay of 75 ms each way',
    cause: 'slow-link',
    inject: ({ network, sid }) => network.impair(sid, () => ({ delayMs: 75, sendMs: 0 })),
  },
  {
    name: 'links that lose every tenth packet',
    cause: 'slow-link',
    sparesLeader: true,
    inject: ({ network, sid }) => {
      let count = 0;
      network.impair(sid, () => ({ delayMs: ++count % 10 ? 0 : RETRANSMISSION_MS, sendMs: 0 }));
    },
  },
  {
    name: 'a process that runs for an eighth of the time',
    cause: 'starved-process',
    inject: (scene) => void starve(scene),
  },
  {
    name: 'a client that sends reads as fast as it can',
    cause: 'flooding-client',
    inject: async ({ victim, signal }) => {
      const flooder = await RawClient.withSession(victim.clientPort, 40_000);
      const body = new JuteWriter(16);
      body.string('/');
      body.bool(false);
      flooder.flood(OpCode.getChildren, body.toBytes());
      signal.addEventListener('abort', () => flooder.close());
    },
  },
  {
    name: 'a member that receives 10 kB a second',
    cause: 'lagging-member',
    sparesLeader: true,
    inject: ({ network, sid }) =>
      network.impair(sid, (bytes) => ({ delayMs: 0, sendMs: bytes / 10 })),
  },
  {
    name: 'a memory limit that the data approaches',
    cause: 'low-memory',
    inject: async ({ victim, client }) => {
      await victim.end('SIGTERM');
      appendFileSync(victim.configFile, '\nzabra.memoryLimit=192m\n');
      victim.start();
      await victim.waitUntilServing();
      const data = new Uint8Array(500_000);
      await waitFor('a shortage of memory', 180_000, async () => {
        if (/Memory is (?:low|full)/.test(victim.log())) return true;
        await client.create('/fill-', data, { sequential: true });
        return false;
      });
    },
  },
  {
    name: 'a disk that has an eighth of its space left',
    cause: 'low-disk',
    prepare: (server) => {
      mkdirSync(dataOf(server));
      server.launcher = ['unshare', '--mount', 'sh', '-c', MOUNT, dataOf(server)];
    },
    inject: ({ victim }) => {
      const run = (...words: string[]) =>
        execFileSync('nsenter', ['--mount', `--target=${victim.pid}`, ...words]);
      run('mount', '-o', 'remount,size=200m', dataOf(victim));
      run('fallocate', '--length', '175MiB', join(dataOf(victim), 'filler'));
    },
  },
];
