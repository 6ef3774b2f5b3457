/**
 * Janitor: the session that gives every batch the same initial state. It creates the znodes that
 * the grammar expects. Afterwards, as the super user, it deletes what the fuzzed clients left,
 * using the paths in the ledger.
 */

import {
  type JuteWriter,
  type MultiOp,
  OPEN_ACL_UNSAFE,
  OpCode,
  READ_ACL_UNSAFE,
  writeAclVector,
  writeMultiRequest,
} from '@zabra/protocol';
import type { Fixture } from './fixture.ts';
import { HEALTHY_ROOT } from './dictionary.ts';
import type { Ledger } from './ledger.ts';
import { logIn } from './log-in.ts';
import { SUPER_CREDENTIALS } from './servers.ts';
import { WireClient } from './wire-client.ts';

/** A large, world-readable znode: a few replies with its data saturate a connection. */
export const BIG_NODE = '/big';
const BUILT_IN: ReadonlySet<string> = new Set([
  '/',
  BIG_NODE,
  '/zookeeper',
  '/zookeeper/quota',
  '/zookeeper/config',
]);
/** The znodes that the grammar expects. */
export const STAGE: readonly (readonly [path: string, text: string])[] = [
  ['/a', 'x'],
  ['/a/a', ''],
  ['/a/b', 'x'],
  ['/b', 'hello'],
  ['/c', ''],
  ['/q', 'q'],
  ['/zookeeper/quota/q', ''],
  ['/zookeeper/quota/q/zookeeper_limits', 'count=5,bytes=400=;byteHardLimit=400;countHardLimit=5'],
  ['/zookeeper/quota/q/zookeeper_stats', 'count=0,bytes=0'],
];
/** The size of one cleanup multi, far below the limits of every server. */
const MULTI_BYTES_MAX = 1500;
const OPERATION_BYTES = 40;

export class Janitor {
  readonly #fixture: Fixture;
  readonly #client: WireClient;

  constructor(fixture: Fixture, bigBytes: number) {
    this.#fixture = fixture;
    this.#client = new WireClient(fixture, 'the janitor');
    this.#connect();
    this.#client.ask(OpCode.create, (w) => {
      w.string(BIG_NODE);
      w.bytes(new Uint8Array(bigBytes));
      writeAclVector(w, READ_ACL_UNSAFE);
      w.int(0);
    });
    fixture.run();
  }

  setStage(): void {
    const acl = OPEN_ACL_UNSAFE;
    const ops = STAGE.map(
      ([path, text]): MultiOp => ({
        type: OpCode.create,
        request: { path, data: new TextEncoder().encode(text), acl, flags: 0 },
      }),
    );
    this.#multi(ops);
    this.#fixture.run();
  }

  /** Deletes leftover znodes, children first, and resets the ACLs of the built-in ones. */
  cleanUp(ledger: Ledger): void {
    const paths = [...ledger.tree.nodes.keys()].filter(
      (path) =>
        !BUILT_IN.has(path) && path !== HEALTHY_ROOT && !path.startsWith(`${HEALTHY_ROOT}/`),
    );
    paths.sort((a, b) => (a < b ? 1 : -1));
    let ops: MultiOp[] = [];
    let bytes = 0;
    for (const path of paths) {
      ops.push({ type: OpCode.delete, request: { path, version: -1 } });
      bytes += OPERATION_BYTES + Buffer.byteLength(path);
      if (bytes < MULTI_BYTES_MAX) continue;
      this.#multi(ops);
      ops = [];
      bytes = 0;
    }
    this.#multi(ops);
    for (const path of ['/', '/zookeeper', '/zookeeper/quota']) {
      this.#client.ask(OpCode.setACL, (w) => this.#writeOpenAcl(w, path));
    }
    this.#fixture.run();
  }

  keepAlive(): void {
    if (this.#client.isOpen) this.#client.ask(OpCode.ping, () => undefined);
  }

  letGo(): void {
    this.#client.letGo();
  }

  comeBack(): void {
    if (!this.#client.isOpen) this.#connect();
  }

  #multi(ops: readonly MultiOp[]): void {
    if (ops.length > 0) this.#client.ask(OpCode.multi, (w) => writeMultiRequest(w, ops));
  }

  #connect(): void {
    this.#client.connect();
    logIn(this.#fixture, this.#client, SUPER_CREDENTIALS);
  }

  #writeOpenAcl(w: JuteWriter, path: string): void {
    w.string(path);
    writeAclVector(w, OPEN_ACL_UNSAFE);
    w.int(-1);
  }
}
