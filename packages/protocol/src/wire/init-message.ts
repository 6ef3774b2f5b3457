/**
 * Encodes and decodes INIT, the message with which a server identifies itself after connecting to
 * another server's election port. It has no length prefix. See quorum-protocol.md 2.2.
 *
 *   long  version  -65536 for version 1, -65535 for version 2
 *   long  sid      the sender's server ID
 *   int   length   the size of `address` in bytes
 *   bytes address  the sender's election `host:port`; in version 2, a list joined by `|`
 *
 * The decoder drops wildcard addresses such as 0.0.0.0. A server older than 3.5 sends only its ID,
 * without a version. If the first field is not negative, the decoder therefore reads it as the ID.
 */

import { formatHostPort, type HostPort, isEveryHost, parseHostPort } from '../base/host.ts';
import { INIT_ADDRESS_BYTES_MAX } from '../base/limits.ts';
import { utf8Decode } from '../base/text.ts';
import type { JuteReader } from './jute-reader.ts';
import type { JuteWriter } from './jute-writer.ts';
import { readSid, writeSid } from './sid.ts';

export interface InitMessage {
  /** 0 for a peer older than 3.5, which sends only its sid. */
  readonly version: 0 | 1 | 2;
  readonly sid: number;
  /** The sender's election addresses. May be empty. */
  readonly addresses: readonly HostPort[];
}

/** The high and low halves of the wire versions -65536 and -65535. */
const VERSION_HI = -1;
const VERSION_1_LO = -65536;
const VERSION_2_LO = -65535;

const LONG_BYTES = 8;
const HEAD_BYTES = 20;

/**
 * Reads one INIT from the bytes received so far. The cursor advances only if the message is
 * complete. Any following bytes belong to the next layer.
 */
export function readInit(r: JuteReader): InitMessage | 'incomplete' | 'malformed' {
  const start = r.position;
  if (r.remaining() < LONG_BYTES) return 'incomplete';
  r.long();
  if (r.hi >= 0) {
    r.position = start;
    return { version: 0, sid: readSid(r), addresses: [] };
  }
  const version = initVersion(r.hi, r.lo);
  if (version === 0) return 'malformed';
  if (r.remaining() < HEAD_BYTES - LONG_BYTES) return rewind(r, start);
  const sid = readSid(r);
  const length = r.int();
  if (length < 1 || length > INIT_ADDRESS_BYTES_MAX) return 'malformed';
  if (r.remaining() < length) return rewind(r, start);
  const text = utf8Decode(r.buffer, r.position, r.position + length);
  r.skip(length);
  const addresses = parseAddresses(version === 1 ? [text] : text.split('|'));
  return addresses === null ? 'malformed' : { version, sid, addresses };
}

/**
 * Encodes one INIT. Send it in a single write, because Java reads the address with a single read.
 * Without `multiAddress`, uses version 1 and only the first address.
 */
export function writeInit(
  w: JuteWriter,
  sid: number,
  addresses: readonly HostPort[],
  multiAddress: boolean,
): void {
  const sent = multiAddress ? addresses : addresses.slice(0, 1);
  w.long(VERSION_HI, multiAddress ? VERSION_2_LO : VERSION_1_LO);
  writeSid(w, sid);
  w.string(sent.map(formatHostPort).join('|'));
}

function rewind(r: JuteReader, start: number): 'incomplete' {
  r.position = start;
  return 'incomplete';
}

/** Returns 0 for an unknown version. */
function initVersion(hi: number, lo: number): 0 | 1 | 2 {
  if (hi !== VERSION_HI) return 0;
  if (lo === VERSION_1_LO) return 1;
  return lo === VERSION_2_LO ? 2 : 0;
}

function parseAddresses(texts: readonly string[]): HostPort[] | null {
  const addresses: HostPort[] = [];
  for (const text of texts) {
    const address = parseHostPort(text);
    if (address === null) return null;
    if (!isEveryHost(address.host)) addresses.push(address);
  }
  return addresses;
}
