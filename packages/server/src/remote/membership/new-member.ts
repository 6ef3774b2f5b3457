/**
 * Builds the server line of a new member from its ID and host. Ports that the operator omits are
 * those of the other members. This file performs no I/O.
 */

import { canonicalHost, formatHostPort, isEveryHost, placeKey } from '@zabra/protocol';
import { type EnsembleConfig, type Member, memberOf } from '../../zab/ensemble-config.ts';
import { parseMember } from '../../zab/ensemble-text.ts';
import { hostOf } from '../members.ts';
import { Refusal } from './refusal.ts';

export interface NewServer {
  readonly sid: number;
  /** A name or an address, without brackets. */
  readonly host: string;
  readonly quorumPort?: number;
  readonly electionPort?: number;
  /** 0 leaves the port out of the server line. */
  readonly clientPort?: number;
  readonly securePort?: number;
}

/** The option that sets each port, and the port of a member: 0 if its line has none. */
const PORTS = {
  quorumPort: ['--quorum-port', ({ addresses }: Member) => addresses[0]?.quorumPort ?? 0],
  electionPort: ['--election-port', ({ addresses }: Member) => addresses[0]?.electionPort ?? 0],
  clientPort: ['--client-port', ({ client }: Member) => client?.port ?? 0],
  securePort: ['--secure-port', ({ secureClient }: Member) => secureClient?.port ?? 0],
} as const;
type Port = keyof typeof PORTS;

/** Whether the member has the ID, the host and every port that the operator gave. */
export function isSameServer(server: NewServer, member: Member): boolean {
  const hasPorts = (Object.keys(PORTS) as Port[]).every((name) => {
    return server[name] === undefined || server[name] === PORTS[name][1](member);
  });
  const hasHost = canonicalHost(hostOf(member)) === canonicalHost(server.host);
  return member.sid === server.sid && hasHost && hasPorts;
}

/** `models` are the members whose ports are the defaults. Throws a Refusal. */
export function newMember(server: NewServer, models: readonly Member[]): Member {
  const { sid, host } = server;
  const portOf = (name: Port): number => {
    const [option, read] = PORTS[name];
    const [port = 0, ...others] = new Set(models.map(read));
    if (server[name] !== undefined || others.length === 0) return server[name] ?? port;
    const reason = `the members use different ports (${[port, ...others].join(', ')})`;
    throw new Refusal(
      'INVALID',
      `Cannot choose a port for server ${sid}: ${reason}. Add ${option}`,
    );
  };
  const clientOf = (name: Port, kind: 'client' | 'secureClient'): string => {
    const port = portOf(name);
    if (port === 0) return '';
    if (port === portOf('quorumPort') || port === portOf('electionPort')) {
      const reason = `${PORTS[name][0]} is ${port}, which is also its quorum or election port`;
      throw new Refusal('INVALID', `Cannot add server ${sid}: ${reason}. Choose another port`);
    }
    // A line without a client port hides `clientPortAddress`, which may be a single interface.
    const isOpen = models.every(({ [kind]: at }) => at !== null && isEveryHost(at.host));
    return isOpen ? String(port) : formatHostPort({ host, port });
  };
  const peer = `${formatHostPort({ host, port: portOf('quorumPort') })}:${portOf('electionPort')}`;
  const clients = `${clientOf('clientPort', 'client')};${clientOf('securePort', 'secureClient')}`;
  const member = parseMember(sid, `${peer}:observer;${clients}`);
  if (typeof member !== 'string') return member;
  throw new Refusal('INVALID', `Cannot add server ${sid}: ${member}`);
}

/** The members that have the newcomer's ID, or a port on the same host. */
export function rivalsOf(newcomer: Member, config: EnsembleConfig): readonly Member[] {
  const own = new Set(addressesOf(newcomer));
  const namesake = memberOf(config, newcomer.sid);
  return config.members.filter((member) => {
    return member === namesake || addressesOf(member).some((place) => own.has(place));
  });
}

function addressesOf(member: Member): readonly string[] {
  const peers = member.addresses.flatMap(({ host, quorumPort, electionPort }) => [
    { host, port: quorumPort },
    { host, port: electionPort },
  ]);
  const clients = [member.client, member.secureClient]
    .filter((at) => at !== null)
    .map(({ host, port }) => ({ host: isEveryHost(host) ? hostOf(member) : host, port }));
  return [...peers, ...clients].map(placeKey);
}
