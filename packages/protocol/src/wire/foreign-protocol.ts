/**
 * Detects TLS or HTTP traffic that is sent to a ZooKeeper port by mistake. It checks the first four
 * bytes for a TLS handshake record (0x16, then version 3.x; RFC 8446, 5.1) or an HTTP method. Valid
 * ZooKeeper traffic is never mistaken for either, because it starts with a small length, a
 * four-letter word, a server ID or a packet type.
 */

export type ForeignProtocol = 'TLS' | 'HTTP';

const HEAD_BYTES = 4;
const TLS_HANDSHAKE = 0x1603;
/** Prefixes of HTTP methods. `PRI` starts HTTP/2 without an upgrade. */
const HTTP_METHODS: ReadonlySet<string> = new Set(
  'GET |HEAD|POST|PUT |DELE|OPTI|PATC|CONN|TRAC|PRI '.split('|'),
);

/** `head` is the first four bytes as an integer, as read for a frame length. */
export function foreignProtocol(head: number): ForeignProtocol | null {
  if (head >>> 16 === TLS_HANDSHAKE) return 'TLS';
  const text = String.fromCharCode(head >>> 24, (head >> 16) & 255, (head >> 8) & 255, head & 255);
  return HTTP_METHODS.has(text) ? 'HTTP' : null;
}

/** Examines the first bytes of a connection. Also returns null if there are too few to decide. */
export function foreignProtocolIn(
  buffer: Uint8Array,
  start: number,
  end: number,
): ForeignProtocol | null {
  if (end - start < HEAD_BYTES) return null;
  let head = 0;
  for (let at = start; at < start + HEAD_BYTES; at++) head = (head << 8) | (buffer[at] as number);
  return foreignProtocol(head);
}
