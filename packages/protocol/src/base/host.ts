/**
 * Parses, normalizes and compares hosts. The same host has many spellings: `Zk1` and `zk1.`; `::1`,
 * `[::1]` and `0:0:0:0:0:0:0:1`; `10.0.0.1` and `::ffff:10.0.0.1`. Always compare the results of
 * `canonicalHost`, never the raw text. Names are not resolved, so `localhost` differs from
 * `127.0.0.1`.
 *
 * `javaHost` produces Java's own format for IPv6 addresses, which appears in ZooKeeper's
 * configurations, logs and ACLs.
 */

export interface HostPort {
  /** Name or address, without the brackets of an IPv6 literal. */
  readonly host: string;
  readonly port: number;
}

/** Canonical form of the wildcard address, which may be written `0.0.0.0`, `::`, `*` or empty. */
const EVERY_HOST = '::';
const EVERY_HOST_SPELLED: ReadonlySet<string> = new Set(['', '*', '0.0.0.0', EVERY_HOST]);
const GROUP_COUNT = 8;

/**
 * Returns the canonical spelling of a host: names in lower case without a trailing dot, IPv6
 * addresses as in RFC 5952 with their zone, and IPv4-mapped addresses as plain IPv4.
 * @example canonicalHost('[2001:DB8:0:0::1]') // '2001:db8::1'
 */
export function canonicalHost(text: string): string {
  const host = unbracketed(text);
  if (EVERY_HOST_SPELLED.has(host)) return EVERY_HOST;
  const { groups, zone } = parseIpv6(host);
  if (groups === null) return (host.endsWith('.') ? host.slice(0, -1) : host).toLowerCase();
  const plain = mappedIpv4(groups) ?? shortIpv6(groups) + zone;
  return EVERY_HOST_SPELLED.has(plain) ? EVERY_HOST : plain;
}

export function isSameHost(a: string, b: string): boolean {
  return a === b || canonicalHost(a) === canonicalHost(b);
}

/** Key for sets and maps of host and port. Two addresses are equal exactly when their keys are. */
export function placeKey({ host, port }: HostPort): string {
  return `${canonicalHost(host)} ${port}`;
}

export function isSamePlace(a: HostPort, b: HostPort): boolean {
  return a.port === b.port && isSameHost(a.host, b.host);
}

/** Returns the hosts of the given addresses, without duplicates. */
export function distinctHosts(places: readonly { readonly host: string }[]): readonly string[] {
  return [...new Map(places.map(({ host }) => [canonicalHost(host), host])).values()];
}

/** Whether the host is a wildcard address, which does not identify a machine. */
export function isEveryHost(host: string): boolean {
  return canonicalHost(host) === EVERY_HOST;
}

/** Whether the text is an IPv6 address, with or without a zone. */
export function isIpv6(text: string): boolean {
  return parseIpv6(text).groups !== null;
}

/**
 * Formats a host as Java does: an IPv6 address has eight groups, without leading zeros or `::`, and
 * an IPv4-mapped address becomes plain IPv4. Other hosts are unchanged.
 * @example javaHost('::1') // '0:0:0:0:0:0:0:1'
 */
export function javaHost(host: string): string {
  const { groups, zone } = parseIpv6(host);
  if (groups === null) return host;
  return mappedIpv4(groups) ?? groups.map((group) => group.toString(16)).join(':') + zone;
}

/** Removes the brackets around an IPv6 address. Configurations allow them; system calls do not. */
export function unbracketed(host: string): string {
  return host.startsWith('[') && host.endsWith(']') ? host.slice(1, -1) : host;
}

/** `host:port`, with brackets around an IPv6 literal. */
export function formatHostPort({ host, port }: HostPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Null when the text is not `host:port` with a port from 0 to 65535. */
export function parseHostPort(text: string): HostPort | null {
  const match = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(text);
  if (match === null) return null;
  const port = Number(match[3]);
  return port > 65535 ? null : { host: match[1] ?? match[2] ?? '', port };
}

/** Returns the eight groups and the zone, including its `%`, or null if the text is not IPv6. */
function parseIpv6(text: string): { readonly groups: number[] | null; readonly zone: string } {
  if (!text.includes(':')) return { groups: null, zone: '' };
  const zoneAt = text.indexOf('%');
  const address = zoneAt < 0 ? text : text.slice(0, zoneAt);
  const zone = zoneAt < 0 ? '' : text.slice(zoneAt);
  const [front = '', back, ...more] = address.split('::');
  const head = groupsOf(front);
  const tail = back === undefined ? [] : groupsOf(back);
  if (head === null || tail === null || more.length > 0) return { groups: null, zone };
  const missing = GROUP_COUNT - head.length - tail.length;
  const isWhole = back === undefined ? missing === 0 : missing > 0;
  const zeros = Array<number>(Math.max(missing, 0)).fill(0);
  return { groups: isWhole ? [...head, ...zeros, ...tail] : null, zone };
}

/** Parses one side of `::`. A dotted IPv4 tail becomes two groups. Returns null if malformed. */
function groupsOf(text: string): number[] | null {
  if (text === '') return [];
  const groups: number[] = [];
  const parts = text.split(':');
  for (const [index, part] of parts.entries()) {
    const isDotted = index === parts.length - 1 && part.includes('.');
    if (!isDotted && !/^[0-9a-f]{1,4}$/i.test(part)) return null;
    const found = isDotted ? dottedGroups(part) : [Number.parseInt(part, 16)];
    if (found === null) return null;
    groups.push(...found);
  }
  return groups;
}

function dottedGroups(text: string): [number, number] | null {
  if (!/^\d{1,3}(?:\.\d{1,3}){3}$/.test(text)) return null;
  const [a = 0, b = 0, c = 0, d = 0] = text.split('.').map(Number);
  return Math.max(a, b, c, d) > 255 ? null : [a * 256 + b, c * 256 + d];
}

/** Returns null unless the address is IPv4-mapped (`::ffff:a.b.c.d`). */
function mappedIpv4(groups: readonly number[]): string | null {
  const [high = 0, low = 0] = groups.slice(6);
  if (groups[5] !== 0xffff || groups.slice(0, 5).some((group) => group !== 0)) return null;
  return [high >> 8, high & 255, low >> 8, low & 255].join('.');
}

/** RFC 5952, 4.2: `::` replaces the first longest run of zero groups, but never a single group. */
function shortIpv6(groups: readonly number[]): string {
  const run = { start: 0, length: 1 };
  for (let start = 0; start < GROUP_COUNT; start++) {
    let end = start;
    while (groups[end] === 0) end++;
    if (end - start <= run.length) continue;
    run.start = start;
    run.length = end - start;
  }
  const hex = groups.map((group) => group.toString(16));
  if (run.length === 1) return hex.join(':');
  return `${hex.slice(0, run.start).join(':')}::${hex.slice(run.start + run.length).join(':')}`;
}
