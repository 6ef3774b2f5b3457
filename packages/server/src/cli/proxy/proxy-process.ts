/**
 * Connects the proxy's state machine to real sockets, with the event loop of a server. The first
 * SIGTERM or SIGINT starts a graceful stop, and a second one ends the process immediately.
 */

import { randomInt } from 'node:crypto';
import process from 'node:process';
import type { HostPort } from '@zabra/protocol';
import { PLAIN_LOG, ServerLog } from '../../daemon/server-log.ts';
import { systemClock } from '../../io/clock.ts';
import { Loop } from '../../io/loop.ts';
import { SocketGate } from '../../io/net/socket-gate.ts';
import { openFileMax } from '../../io/open-files.ts';
import { type ProxyConfig, ZooKeeperProxy } from '../../proxy/proxy.ts';
import { withRecording } from '../../trial/recording/recording-machine.ts';
import type { RecordingOptions } from '../../trial/recording/recording-writer.ts';
import { printToStderr } from '../terminal/exit.ts';
import { type Callers, callerCheck } from './callers.ts';
import { memberTls } from './member-tls.ts';
import { garbageWatch } from './proxy-garbage.ts';

export interface ProxyOptions extends Omit<ProxyConfig, 'openFileCountMax'> {
  readonly health: HostPort | null;
  readonly callers: Callers;
  readonly recording: RecordingOptions | null;
}

const SEED_MAX = 2 ** 32;

export async function runProxy(options: ProxyOptions): Promise<void> {
  const { write: log } = new ServerLog(PLAIN_LOG);
  const warned = new Set<string>();
  const warnOnce = (message: string): void => {
    if (!warned.has(message)) log([{ level: 'warn', thread: 'main', source: 'Proxy', message }]);
    warned.add(message);
  };
  const tls = memberTls(options.isSecure, warnOnce);
  const check = callerCheck(
    options.callers,
    options.listen,
    tls?.hasCertificate ?? false,
    warnOnce,
  );
  const limits = { openFileCountMax: openFileMax(), isSecure: tls !== null };
  const gate = new SocketGate(limits.openFileCountMax, log);
  const machine = new ZooKeeperProxy({ ...options, ...limits }, randomInt(SEED_MAX));
  if (options.health !== null) {
    const { serveHealth } = await import('./proxy-health.ts');
    await serveHealth(options.health, machine, log);
  }
  const loop = new Loop({
    machine: withRecording(machine, options.recording, log),
    disk: { submit: () => undefined },
    configs: null,
    sasl: null,
    clock: systemClock,
    network: {
      clientBacklog: 0,
      clientKeepAlive: true,
      linkKeepAlive: true,
      sharedReads: true,
      prefaces: { ...(tls && { quorum: tls.preface }), ...(check && { client: check }) },
      gate,
    },
    afterTurn: garbageWatch(options.memoryBytes),
    onEvents: log,
    onExit: ({ code, reason }) => {
      if (code !== 0) printToStderr(reason);
      process.exit(code);
    },
  });
  let isStopping = false;
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.on(signal, () => {
      if (isStopping) process.exit(0);
      isStopping = true;
      loop.stop();
    });
  }
  // Tools that rotate logs send it, and it would otherwise end the process.
  process.on('SIGHUP', () => warnOnce('Ignoring SIGHUP: the proxy has nothing to reload'));
  loop.start();
}
