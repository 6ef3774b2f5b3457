/**
 * Discovers the members of an ensemble and their client addresses by reading the configuration from
 * any one member. If no member is serving, or the listed addresses do not work from this machine,
 * the addresses that the user supplied take their place.
 */

import process from 'node:process';
import { isZooKeeperError } from '@zabra/client';
import { formatHostPort, isEveryHost, parseHostPort } from '@zabra/protocol';
import type { EnsembleConfig, Member } from '../zab/ensemble-config.ts';
import { parseEnsembleText } from '../zab/ensemble-text.ts';
import { askWord, parseSrvr } from './four-letter-word.ts';
import { checkAnswer, type Verdict } from './member-evidence.ts';
import {
  askIdentity,
  type Reference,
  type Sighting,
  sidByteOf,
  Verdicts,
} from './member-identity.ts';
import { openSession, type SessionFlags, warnOnce, withoutChroot, wordTlsOf } from './session.ts';

export interface MemberPlace {
  /** Null if no configuration is available. */
  readonly sid: number | null;
  readonly host: string;
  readonly port: number;
  /** Checks whether a poll's answer is this member's. Absent if no configuration is available. */
  readonly check?: (sighting: Sighting | null) => Promise<Verdict | null>;
}

type ListedPlace = MemberPlace & { readonly sid: number };

const PORT_DEFAULT = 2181;
const CONNECT_MS_MAX = 4000;

/** `servers` is a connect string. Its ports are used for members without a listed client port. */
export async function findMembers(
  servers: string,
  flags: SessionFlags,
): Promise<readonly MemberPlace[]> {
  const isSecure = wordTlsOf(flags) !== null;
  const named = placesOf(servers);
  try {
    const client = await openSession(withoutChroot(servers), flags, CONNECT_MS_MAX);
    try {
      const mode = await modeAt(client.server, flags);
      if (mode === 'standalone') return named;
      const { data } = await client.getConfig();
      const { config } = parseEnsembleText(Buffer.from(data ?? []).toString());
      const port = named[0]?.port ?? PORT_DEFAULT;
      const listed = config === null ? [] : withoutWildcards(config, client.server).members;
      const members = listed.map((one) => placeOfMember(one, isSecure, port));
      if (config === null) return named;
      if (new Set(members.map(addressOf)).size < members.length) {
        const reason = `the server.N settings list no ${isSecure ? 'secure ' : ''}client ports`;
        if (named.length < members.length) {
          process.stderr.write(
            `Querying only ${named.length} of ${members.length} members: ${reason}\n`,
          );
        }
        return named;
      }
      const reference = { server: client.server, config };
      const own = members.find(({ sid }) => sid % 256 === sidByteOf(client));
      const address = own === undefined ? client.server : addressOf(own);
      if (mode === null || address === client.server || (await modeAt(address, flags)) !== null) {
        return withChecks(members, reference, flags);
      }
      if (named.length < members.length) {
        const reason = `${client.server} is listed as ${address}, which does not answer from here`;
        warnOnce(`${reason}. Pass the addresses of all ${members.length} members`);
      }
      return withChecks(await atNamedPlaces(members, named, reference, flags), reference, flags);
    } finally {
      await client.close();
    }
  } catch (error) {
    // Four-letter words need no login, so nothing else would report this.
    if (isZooKeeperError(error) && error.code === 'AUTHFAILED') {
      warnOnce(`${error.message}. Asking only the named servers`);
    }
    // Fall back to the given servers. Each is queried separately and reports its own error.
    return named;
  }
}

/** Gives each member the named address at which it answers. The others keep their listed ones. */
async function atNamedPlaces(
  members: readonly ListedPlace[],
  named: readonly MemberPlace[],
  reference: Reference,
  flags: SessionFlags,
): Promise<readonly ListedPlace[]> {
  const found = await Promise.all(
    named.map((one) => askIdentity(addressOf(one), reference, flags)),
  );
  return members.map((member) => {
    const at = found.findIndex(
      (one) => typeof one !== 'string' && one.sidByte === member.sid % 256,
    );
    return { ...(named[at] ?? member), sid: member.sid };
  });
}

function withChecks(
  places: readonly ListedPlace[],
  found: Reference,
  flags: SessionFlags,
): readonly MemberPlace[] {
  const verdicts = new Verdicts();
  let reference = found;
  const verify = async (place: ListedPlace, mode: string): Promise<Verdict> => {
    const identity = await askIdentity(addressOf(place), reference, flags);
    // The ensemble may have been reconfigured since the discovery.
    if (typeof identity !== 'string' && identity.config.version > reference.config.version) {
      const source = await askIdentity(found.server, reference, flags);
      if (typeof source !== 'string') reference = { ...found, config: source.config };
    }
    return checkAnswer(place.sid, reference.config, mode, identity);
  };
  return places.map((place) => ({
    ...place,
    check: (sighting) => verdicts.onPoll(place.sid, sighting, (mode) => verify(place, mode)),
  }));
}

/** A standalone server restored from an ensemble's backup still has that ensemble's member list. */
export async function isStandalone(server: string, flags: SessionFlags): Promise<boolean> {
  return (await modeAt(server, flags)) === 'standalone';
}

/** Null if the server does not answer `srvr`, or is not serving. */
async function modeAt(server: string, flags: SessionFlags): Promise<string | null> {
  const { host, port } = placeOf(server);
  const answer = askWord(host, port, 'srvr', CONNECT_MS_MAX, wordTlsOf(flags));
  return parseSrvr(await answer.catch(() => '')).mode;
}

/**
 * A server may list itself under a wildcard such as 0.0.0.0, which no other machine can connect to.
 * Replaces wildcards with the host of `server`, the `host:port` that reported `config`.
 */
export function withoutWildcards(config: EnsembleConfig, server: string): EnsembleConfig {
  const { host } = placeOf(server);
  const members = config.members.map((member) => ({
    ...member,
    addresses: member.addresses.map((one) => (isEveryHost(one.host) ? { ...one, host } : one)),
  }));
  return { ...config, members };
}

/** `port` applies if its line has no client port of that kind. */
export function placeOfMember(member: Member, isSecure: boolean, port: number): ListedPlace {
  const at = isSecure ? member.secureClient : member.client;
  const host = at === null || isEveryHost(at.host) ? hostOf(member) : at.host;
  return { sid: member.sid, host, port: at?.port ?? port };
}

/** The servers of a connect string. */
export function placesOf(servers: string): readonly MemberPlace[] {
  const places = withoutChroot(servers).split(',').map(placeOf);
  // An empty host, a port alone, or a host with an invalid port.
  if (places.every(({ host }) => /^(?:|[1-9]\d*|[^:]*:[^:]*)$/.test(host))) {
    throw new Error(`Cannot use the address "${servers}": expected host:port, such as zk1:2181`);
  }
  return places;
}

function placeOf(text: string): MemberPlace {
  const place = parseHostPort(text.trim()) ?? { host: text.trim(), port: PORT_DEFAULT };
  return { sid: null, ...place };
}

export function addressOf({ host, port }: MemberPlace): string {
  return formatHostPort({ host, port });
}

export function hostOf({ addresses }: Member): string {
  return addresses[0]?.host ?? '?';
}
