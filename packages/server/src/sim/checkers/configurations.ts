/**
 * Tracks which ensemble configuration applies at each zxid, so that the simulation's checkers can
 * decide whether a set of servers is a quorum. The simulation supplies the first configuration, and
 * each later configuration comes from a transaction. Between the proposal and the commit of that
 * transaction, both the old and the new configuration apply. This file parses the transactions
 * independently of the server. See invariant I19 of quorum-protocol.md 21.
 */

import { counterOf, epochOf, OpCode, utf8Decode, zxidToHex } from '@zabra/protocol';
import type { Txn } from './txn.ts';
import { expectThat } from './violation.ts';

const TEXT = 'The version of a new configuration is the zxid of its reconfiguration';
const COMMITTED = 'No server uses a configuration that was not committed';

export interface Configuration {
  /** The zxid of the reconfiguration; 0 for the initial configuration. */
  readonly zxid: number;
  readonly text: string;
  /** Maps each sid to the rest of its server line. */
  readonly members: ReadonlyMap<number, string>;
  readonly voters: ReadonlySet<number>;
  /** Hierarchical quorum groups; empty for majority quorums. */
  readonly groups: readonly (readonly number[])[];
  readonly weights: ReadonlyMap<number, number>;
}

export class Configurations {
  /** Committed configurations in zxid order. */
  readonly #committed: Configuration[];
  /** Every configuration ever proposed, by zxid. */
  readonly #seen = new Map<number, Configuration>();

  constructor(firstText: string) {
    this.#committed = [{ ...parseConfiguration(firstText), zxid: 0 }];
  }

  /** The number of configurations committed after the first. */
  get count(): number {
    return this.#committed.length - 1;
  }

  get latest(): Configuration {
    return this.#committed.at(-1) as Configuration;
  }

  onSeen(txn: Txn): void {
    if (txn.header.type !== OpCode.reconfig) return;
    const configuration = configurationOf(txn);
    const found = `${zxidToHex(txn.zxid)} proposes version ${zxidToHex(configuration.zxid)}`;
    expectThat(configuration.zxid === txn.zxid, TEXT, found);
    this.#seen.set(txn.zxid, configuration);
  }

  onCommitted(zxid: number): void {
    const configuration = this.#seen.get(zxid);
    if (configuration !== undefined && zxid > this.latest.zxid) this.#committed.push(configuration);
  }

  /** Checks the version that a server uses. An epoch's start zxid means the first configuration. */
  onClaimed(sid: number, version: number): void {
    const isCommitted = this.#committed.some(({ zxid }) => zxid === version);
    const found = () => `server ${sid} uses version ${zxidToHex(version)}`;
    expectThat(isCommitted || counterOf(version) === 0, COMMITTED, found);
  }

  /** True if the servers selected by `has` form every quorum that the transaction needs. */
  isQuorum(zxid: number, has: (sid: number) => boolean): boolean {
    return this.#inForce(zxid).every((configuration) => isQuorumOf(configuration, has));
  }

  /** Like `isQuorum`, for the last committed configuration. */
  isLatestQuorum(has: (sid: number) => boolean): boolean {
    return isQuorumOf(this.latest, has);
  }

  /** True if a configuration in which `sid` is no voter was committed after `zxid`. */
  isRetiredAfter(sid: number, zxid: number): boolean {
    return this.#committed.some((one) => one.zxid > zxid && !one.voters.has(sid));
  }

  /** The configurations that apply at `zxid`. A reconfiguration needs both the old and the new. */
  #inForce(zxid: number): Configuration[] {
    const past = this.#committed.filter((one) => one.zxid <= zxid);
    // An uncommitted configuration belongs to the current epoch, which has only one leader.
    for (const [seenZxid, configuration] of this.#seen) {
      const isOfEpoch = epochOf(seenZxid) === epochOf(zxid) && seenZxid <= zxid;
      if (isOfEpoch && seenZxid > this.latest.zxid) past.push(configuration);
    }
    past.sort((a, b) => a.zxid - b.zxid);
    return past.slice(past.at(-1)?.zxid === zxid ? -2 : -1);
  }
}

export function isQuorumOf(
  { voters, groups, weights }: Configuration,
  has: (sid: number) => boolean,
): boolean {
  if (groups.length === 0) {
    return [...voters].filter((sid) => has(sid)).length > Math.floor(voters.size / 2);
  }
  const weightOf = (sids: readonly number[]) =>
    sids.reduce((sum, sid) => sum + (voters.has(sid) ? (weights.get(sid) ?? 1) : 0), 0);
  const heavy = groups.filter((sids) => weightOf(sids) > 0);
  const won = heavy.filter((sids) => {
    return weightOf(sids.filter((sid) => has(sid))) > Math.floor(weightOf(sids) / 2);
  });
  return won.length > Math.floor(heavy.length / 2);
}

export function parseConfiguration(text: string): Configuration {
  const members = new Map<number, string>();
  const voters = new Set<number>();
  const groups: number[][] = [];
  const weights = new Map<number, number>();
  let zxid = -1;
  for (const line of text.split('\n')) {
    const [key = '', value = ''] = line.split('=');
    const [kind, id] = key.split('.');
    if (kind === 'server') {
      members.set(Number(id), value);
      if (!/:observer(?:;|$)/.test(value)) voters.add(Number(id));
    } else if (kind === 'group') {
      groups.push(value.split(':').map(Number));
    } else if (kind === 'weight') {
      weights.set(Number(id), Number(value));
    } else if (kind === 'version') {
      zxid = Number.parseInt(value, 16);
    }
  }
  return { zxid, text, members, voters, groups, weights };
}

/** The configuration that a reconfig transaction proposes. */
export function configurationOf({ ops: [op] }: Txn): Configuration {
  const data = op !== undefined && 'data' in op ? op.data : null;
  return parseConfiguration(data === null ? '' : utf8Decode(data, 0, data.length));
}
