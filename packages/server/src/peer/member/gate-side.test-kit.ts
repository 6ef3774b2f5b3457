/**
 * Provides a minimal server for testing authentication between servers. It consists only of the
 * connection handling and a `LinkAuthenticator`. Tests connect two instances to each other.
 */

import { createHash } from 'node:crypto';
import {
  bytesToHex,
  type JuteWriter,
  packetName,
  JuteWriter as Writer,
  writeInit,
} from '@zabra/protocol';
import { SaslUsers } from '../../ops/identity/sasl-users.ts';
import type { ElectionLink } from '../../zab/links.ts';
import type { Packet } from '../../zab/packet.ts';
import type { QuorumAuthConfig } from '../api/quorum-auth-config.ts';
import { type LinkKind, type LogLevel, type Output, Ready } from '../api/ready.ts';
import { ServerStats } from '../context/server-stats.ts';
import { WrongProtocolLog } from '../context/wrong-protocol-log.ts';
import { configOf } from '../fixture-config.test-kit.ts';
import {
  type GateMesh,
  LinkAuthenticator,
  type LinkAuthenticatorOwner,
} from './link-authenticator.ts';
import { type LinksOwner, type MeshLink, PeerLinks, type QuorumLink } from './peer-links.ts';

export const SYNC_LIMIT_MS = 10_000;

export const AUTH: QuorumAuthConfig = {
  servicePrincipal: null,
  users: new SaslUsers(new Map([['zk', 'zksecret']])),
  userName: 'zk',
  ownPassword: new SaslUsers(new Map([['zk', 'zksecret']])),
  learnerRequiresSasl: true,
  serverRequiresSasl: true,
};

export class GateSide implements LinksOwner, GateMesh, LinkAuthenticatorOwner {
  readonly ready = new Ready();
  readonly strangers = new WrongProtocolLog(this);
  readonly stats = new ServerStats();
  readonly config;
  readonly links: PeerLinks;
  readonly gate: LinkAuthenticator;
  readonly heard: string[] = [];
  readonly said: string[] = [];
  readonly hashes;
  membership: LinkAuthenticatorOwner['membership'] = { committed: { members: [] }, proposed: null };
  now = 0;
  #nonces = 0;

  constructor(quorumAuth: QuorumAuthConfig | null) {
    this.config = configOf({ quorumAuth, syncLimitTicks: 5, tickTimeMs: 2000 });
    this.hashes = {
      hash: (algorithm: string, bytes: Uint8Array) => createHash(algorithm).update(bytes).digest(),
      md5: (bytes: Uint8Array) => createHash('md5').update(bytes).digest(),
      randomBytes: (count: number) => new Uint8Array(count).fill(++this.#nonces),
    };
    this.links = new PeerLinks(this, this.config);
    this.gate = new LinkAuthenticator(this, this.links, this, this);
  }

  nowMs(): number {
    return this.now;
  }

  log(level: LogLevel, _source: string, message: string): void {
    this.said.push(`${level} ${message}`);
  }

  onMeshBytes(_link: MeshLink, buffer: Uint8Array, start: number, end: number): void {
    this.heard.push(bytesToHex(buffer, start, end));
  }

  onPacket(_link: QuorumLink, { type, zxid }: Packet): void {
    this.heard.push(`${packetName(type)} ${zxid}`);
  }

  onSnapshotBytes(): number {
    return 0;
  }

  onLinkFault(_link: QuorumLink, message: string): void {
    this.heard.push(message);
  }

  onAccepted(): void {
    this.heard.push('accepted');
  }

  onDialed(link: ElectionLink): void {
    link.write(INIT, 0, INIT.length);
    if (this.config.quorumAuth?.learnerRequiresSasl !== true) this.onAuthenticated();
  }

  onAuthenticated(): void {
    this.heard.push('authenticated');
  }

  onLearner(): void {
    this.heard.push('learner');
  }

  onLeaderReached(): void {
    this.heard.push('leader');
  }

  /** Simulates a successful outgoing connection. */
  dial(kind: LinkKind, remote = 'h2:3888'): MeshLink | QuorumLink {
    const link = kind === 'election' ? this.links.openMesh(remote) : this.links.openQuorum(remote);
    this.gate.onDialed(link.id);
    return link;
  }

  /** Accepts an incoming connection that sends `chunks`. */
  accept(kind: LinkKind, ...chunks: readonly Uint8Array[]): Output {
    const output = this.gate.onLinkOpen(kind, '10.0.0.9:5');
    for (const chunk of chunks) this.tell(output, chunk);
    return output;
  }

  tell({ id }: Output, bytes: Uint8Array): void {
    this.links.find(id)?.onBytes(bytes, 0, bytes.length);
  }

  /** Reports that the connection has closed. */
  end({ id }: Output): void {
    const link = this.links.remove(id);
    if (link !== undefined && !this.gate.onLinkClosed(link)) this.heard.push('closed');
  }

  after(ms: number): void {
    this.now += ms;
    this.gate.tick();
  }

  takeHeard(): string[] {
    return this.heard.splice(0);
  }
}

export const INIT = written((w) => writeInit(w, 2, [{ host: 'h2', port: 3888 }], false));

export function written(write: (w: JuteWriter) => void): Uint8Array {
  const w = new Writer();
  write(w);
  return w.toBytes();
}

/** Returns the bytes written to a connection since the last call. */
export function taken({ bytes }: Output): Uint8Array {
  const found = bytes.toBytes();
  bytes.reset();
  return found;
}

/** Relays bytes both ways, in chunks of the given size, until neither side has output left. */
export function pump(
  [from, dialed]: readonly [GateSide, Output],
  [to, accepted]: readonly [GateSide, Output],
  pieceBytes = Number.POSITIVE_INFINITY,
): void {
  const carry = (source: Output, side: GateSide, sink: Output): boolean => {
    const bytes = taken(source);
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      side.tell(sink, bytes.slice(at, at + pieceBytes));
    }
    return bytes.length > 0;
  };
  while (carry(dialed, to, accepted) || carry(accepted, from, dialed));
}
