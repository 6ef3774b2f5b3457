/**
 * Provides a test server (`ServerFixture`) that records its log lines. Tests can request the same
 * monitoring reports from it as an operator would.
 */

import type { JuteWriter } from '@zabra/protocol';
import { OpCode, utf8Encode } from '@zabra/protocol';
import { AdminAdapter } from './admin-adapter.ts';
import type { PeerConfig } from './api/peer-config.ts';
import type { LogEvent } from './api/ready.ts';
import { AUDIT_SOURCE } from './clients/audit-log.ts';
import type { FixtureClient } from './fixture-client.test-kit.ts';
import { ServerFixture } from './server-fixture.test-kit.ts';
import { SnapshotScheduler } from './snapshot-scheduler.ts';
import type { Reader } from './view/admin-commands.ts';
import { jsonText } from './view/json-text.ts';

const WORLD = { properties: new Map(), configText: null, snapshotTime: () => 0 };

export class ReportFixture extends ServerFixture {
  readonly events: LogEvent[] = [];
  readonly #quorumListener: AdminAdapter;

  constructor(changes: Partial<PeerConfig> = {}) {
    super(changes);
    const { server, view } = this;
    server.ready.log = (level, thread, source, message) => {
      this.events.push({ level, thread, source, message });
    };
    const restorer = { isAlone: true, restore: () => undefined };
    this.#quorumListener = new AdminAdapter(server, view, new SnapshotScheduler(server), restorer);
  }

  /** Sends one request and runs the server. Returns the name of the reply's code, or `no reply`. */
  ask(client: FixtureClient, opcode: number, write: (w: JuteWriter) => void): string {
    client.request(1, opcode, write);
    this.run();
    return client.replies().find(({ xid }) => xid === 1)?.err ?? 'no reply';
  }

  authenticate(client: FixtureClient, scheme: string, credentials: string): string {
    return this.ask(client, OpCode.auth, (w) => {
      w.int(0);
      w.string(scheme);
      w.string(credentials);
    });
  }

  word(word: string): string {
    const client = this.connect();
    client.sendRaw(utf8Encode(word));
    this.run();
    return Buffer.from(client.raw()).toString();
  }

  /** The JSON of an AdminServer command. */
  command(name: string): string {
    return [...this.commandPieces(name, 'privileged')].join('');
  }

  commandPieces(name: string, reader: Reader): Generator<string> {
    return jsonText(this.#quorumListener.answer(name, { parameters: new Map(), reader }, WORLD));
  }

  /** The audit lines since the last call. */
  takeAudit(): string[] {
    const events = this.events.splice(0).filter(({ source }) => source === AUDIT_SOURCE);
    return events.map(({ message }) => message);
  }
}
