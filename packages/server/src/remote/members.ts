/** The addresses of members: as a user names them, and as server lines list them. */

import { formatHostPort, isEveryHost, parseHostPort, unbracketed } from '@zabra/protocol';
import type { EnsembleConfig, Member } from '../zab/ensemble-config.ts';
import type { Verdict } from './member-evidence.ts';
import type { Sighting } from './member-identity.ts';
import { withoutChroot } from './session.ts';

export interface MemberEndpoint {
  /** Null if no configuration is available. */
  readonly sid: number | null;
  readonly host: string;
  /** 0 if the member's client port is unknown. */
  readonly port: number;
  /**
   * The address is in the member's server line, or the user has named it and the member has
   * identified itself there, or it is a guess. Absent if no configuration is available.
   */
  readonly origin?: 'listed' | 'named' | 'guessed';
  /** Set if the address is a guess, and is one that the user has named. */
  readonly isNamed?: boolean;
  /** The named addresses at which no server served during the search, and that no member has. */
  readonly unmatched?: readonly string[];
  /** Why no configuration is available. */
  readonly whyUnlisted?: string;
  /** Checks whether a poll's answer is this member's. Absent if no configuration is available. */
  readonly check?: (sighting: Sighting | null) => Promise<Verdict | null>;
}

export type ListedEndpoint = MemberEndpoint & { readonly sid: number };

export const PORT_DEFAULT = 2181;
/** The observer of a backup, which serves no clients, has a random ID from this one on. */
export const RECORDER_ID_MIN = 2 ** 20;

/**
 * A server may list itself under a wildcard such as 0.0.0.0, which no other machine can connect to.
 * Replaces wildcards with the host of `server`, the `host:port` that reported `config`.
 */
export function withoutWildcards(config: EnsembleConfig, server: string): EnsembleConfig {
  const { host } = endpointOf(server);
  const members = config.members.map((member) => ({
    ...member,
    addresses: member.addresses.map((one) => (isEveryHost(one.host) ? { ...one, host } : one)),
  }));
  return { ...config, members };
}

/** `port` applies if its line has no client port of that kind. */
export function endpointOfMember(member: Member, isSecure: boolean, port: number): ListedEndpoint {
  const at = isSecure ? member.secureClient : member.client;
  const host = at === null || isEveryHost(at.host) ? hostOf(member) : at.host;
  return {
    sid: member.sid,
    host,
    port: at?.port ?? port,
    origin: at === null ? 'guessed' : 'listed',
  };
}

/** The servers of a connect string. */
export function endpointsOf(servers: string): readonly MemberEndpoint[] {
  const endpoints = withoutChroot(servers).split(',').map(endpointOf);
  // An empty host, a port alone, or a host with an invalid port.
  if (endpoints.every(({ host }) => /^(?:|[1-9]\d*|[^:]*:[^:]*)$/.test(host))) {
    throw new Error(`Cannot use the address "${servers}": expected host:port, such as zk1:2181`);
  }
  return endpoints;
}

export function endpointOf(text: string): MemberEndpoint {
  const endpoint = parseHostPort(text.trim()) ?? {
    host: unbracketed(text.trim()),
    port: PORT_DEFAULT,
  };
  return { sid: null, ...endpoint };
}

export function hasAddress({ sid, port }: MemberEndpoint): boolean {
  return sid === null || port !== 0;
}

/** `host:port`, or the key of the member's server line if its address is unknown. */
export function addressOf(endpoint: MemberEndpoint): string {
  return hasAddress(endpoint) ? formatHostPort(endpoint) : `server.${endpoint.sid}`;
}

export function hostOf({ addresses }: Member): string {
  return addresses[0]?.host ?? '?';
}
