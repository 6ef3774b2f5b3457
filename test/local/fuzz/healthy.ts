/**
 * The healthy sessions: the only writer of the znodes under its root, and a watcher that must get
 * an event for each change, in order, before reading it. Their requests are generated from a
 * number, and the expected replies depend only on those requests, whatever else the server
 * receives.
 */

import {
  ErrorCode,
  EventType,
  errorName,
  type JuteReader,
  type JuteWriter,
  OpCode,
  type WatcherEvent,
  writeAclVector,
} from '@zabra/protocol';
import { digestIdentity } from '#server/ops/identity/digest-provider.js';
import { HASHES } from '#server/peer/fixture-config.test-kit.js';
import type { Fixture } from './fixture.ts';
import { HEALTHY_ROOT } from './dictionary.ts';
import { expectThat } from './finding.ts';
import { logIn } from './log-in.ts';
import { HEALTHY_CREDENTIALS } from './servers.ts';
import { WireClient } from './wire-client.ts';

const NODE_COUNT = 4;
const ACL = [
  { perms: 31, scheme: 'digest', id: digestIdentity(HEALTHY_CREDENTIALS, 'sha1', HASHES) },
];
/** The maximum number of requests in flight for both sessions together. */
const ASKED_MAX = 40;
const RECURSIVE = 1;

interface HealthyNode {
  readonly path: string;
  /** The version after the last write that was sent. */
  version: number;
  /** The number of change events that the watcher received. */
  eventCount: number;
}

export class HealthySessions {
  readonly #fixture: Fixture;
  readonly #writer: WireClient;
  readonly #watcher: WireClient;
  readonly #nodes: readonly HealthyNode[];
  #askedCount = 0;
  #answeredCount = 0;

  constructor(fixture: Fixture) {
    this.#fixture = fixture;
    this.#writer = new WireClient(fixture, 'the healthy writer');
    this.#watcher = new WireClient(fixture, 'the healthy watcher', (event) => this.#onEvent(event));
    this.#nodes = Array.from({ length: NODE_COUNT }, (_, index) => ({
      path: `${HEALTHY_ROOT}/${index}`,
      version: 0,
      eventCount: 0,
    }));
    this.#connect();
    for (const path of [HEALTHY_ROOT, ...this.#nodes.map((node) => node.path)]) {
      this.#writer.ask(OpCode.create, (w) => {
        w.string(path);
        w.bytes(dataOf(0));
        writeAclVector(w, ACL);
        w.int(0);
      });
    }
    fixture.run();
    this.#watch();
  }

  /** The number of replies that both sessions received. */
  get answeredCount(): number {
    return this.#answeredCount;
  }

  /** The number of sessions and watches that the healthy clients own. */
  static readonly count = { sessions: 2, watches: 1 };

  /** Sends a request selected by `choice`, and leaves a turn open. */
  act(choice: number): void {
    if (this.#askedCount - this.#answeredCount >= ASKED_MAX || !this.#writer.isOpen) return;
    const node = this.#nodes[choice % NODE_COUNT] as HealthyNode;
    switch (Math.floor(choice / NODE_COUNT) % 6) {
      case 0:
      case 1:
        return this.#setData(node);
      case 2:
        return this.#read(this.#writer, node);
      case 3:
        return this.#read(this.#watcher, node);
      case 4:
        this.#ping(this.#writer);
        return this.#ping(this.#watcher);
      default:
        return this.#listAndCheck(node);
    }
  }

  /** Checks that every request was answered and that the watcher saw every change. */
  expectRest(): void {
    const waiting = this.#askedCount - this.#answeredCount;
    expectThat(waiting === 0, () => `The healthy sessions wait for ${waiting} answers at rest`);
    for (const { path, version, eventCount } of this.#nodes) {
      expectThat(
        version === eventCount,
        () => `The watcher heard of ${eventCount} changes of "${path}", wanted ${version}`,
      );
    }
  }

  keepAlive(): void {
    for (const client of [this.#writer, this.#watcher]) if (client.isOpen) this.#ping(client);
  }

  /** Allows the connections to close, because the server is about to lose its role. */
  letGo(): void {
    this.#writer.letGo();
    this.#watcher.letGo();
  }

  /** Reconnects with the same sessions and restores the watch, as real clients do. */
  comeBack(): void {
    if (this.#writer.isOpen && this.#watcher.isOpen) return;
    this.#connect();
    this.#watch();
  }

  #connect(): void {
    for (const client of [this.#writer, this.#watcher]) {
      client.connect();
      logIn(this.#fixture, client, HEALTHY_CREDENTIALS);
    }
  }

  #watch(): void {
    this.#watcher.ask(OpCode.addWatch, (w) => {
      w.string(HEALTHY_ROOT);
      w.int(RECURSIVE);
    });
    this.#fixture.run();
  }

  #onEvent({ type, path }: WatcherEvent): void {
    const node = this.#nodes.find((one) => one.path === path);
    expectThat(
      node !== undefined && type === EventType.NODE_DATA_CHANGED,
      () => `The watcher hears event ${type} of "${path}", which nobody caused`,
    );
    node.eventCount++;
  }

  #setData(node: HealthyNode): void {
    const version = ++node.version;
    const write = (w: JuteWriter): void => {
      w.string(node.path);
      w.bytes(dataOf(version));
      w.int(version - 1);
    };
    this.#ask(this.#writer, OpCode.setData, write, (r) => expectStat(r, node.path, version));
  }

  #read(client: WireClient, node: HealthyNode): void {
    const { version } = node;
    const write = (w: JuteWriter): void => {
      w.string(node.path);
      w.bool(false);
    };
    this.#ask(client, OpCode.getData, write, (r) => {
      const data = Buffer.from(r.bytes() ?? new Uint8Array(0)).toString();
      // The watcher reads committed data, and must have received its event first.
      const wanted = client === this.#writer ? version : node.eventCount;
      const text = Buffer.from(dataOf(wanted)).toString();
      expectThat(data === text, () => `${client.name} reads "${data}", wanted "${text}"`);
      expectStat(r, node.path, wanted);
    });
  }

  #listAndCheck({ path, version }: HealthyNode): void {
    const list = (w: JuteWriter): void => {
      w.string(HEALTHY_ROOT);
      w.bool(false);
    };
    this.#ask(this.#watcher, OpCode.getChildren, list, (r) => {
      const count = r.int();
      expectThat(count === NODE_COUNT, () => `There are ${count} healthy znodes`);
    });
    const exists = (w: JuteWriter): void => {
      w.string(path);
      w.bool(false);
    };
    this.#ask(this.#writer, OpCode.exists, exists, (r) => expectStat(r, path, version));
  }

  #ping(client: WireClient): void {
    this.#ask(
      client,
      OpCode.ping,
      () => undefined,
      () => undefined,
    );
  }

  #ask(
    client: WireClient,
    opcode: number,
    write: (w: JuteWriter) => void,
    check: (r: JuteReader) => void,
  ): void {
    this.#askedCount++;
    client.ask(opcode, write, (err, r) => {
      this.#answeredCount++;
      expectThat(
        err === ErrorCode.OK,
        () => `${client.name} is refused ${opcode}: ${errorName(err)}`,
      );
      check(r);
      expectThat(!r.failed, () => `${client.name} gets a reply to ${opcode} that is cut off`);
    });
  }
}

/** Znode data that contains its own version. */
function dataOf(version: number): Uint8Array {
  return new TextEncoder().encode(`version ${version}`);
}

function expectStat(r: JuteReader, path: string, version: number): void {
  // czxid, mzxid, ctime, mtime.
  r.skip(32);
  const found = r.int();
  expectThat(found === version, () => `"${path}" has version ${found}, wanted ${version}`);
}
