/**
 * Computes the DIGEST-MD5 hashes (RFC 2831, section 2.1.2.1): the client's proof of the password
 * and the server's proof (`rspauth`). The caller must validate the input values.
 *
 * The formulas use the RFC's names. H is MD5, and `method` is "AUTHENTICATE" for the client's proof
 * and empty for the server's.
 *
 *   A1       = H( user ":" realm ":" password ) ":" nonce ":" cnonce [ ":" authzid ]
 *   A2       = method ":" digest-uri
 *   response = HEX( H( HEX(H(A1)) ":" nonce ":" nc ":" cnonce ":" qop ":" HEX(H(A2)) ) )
 */

import { bytesToHex } from '../base/bytes.ts';
import { utf8Encode } from '../base/text.ts';

/** Returns a 16-byte MD5 hash. It is injected because this layer has no cryptography. */
export type Md5 = (bytes: Uint8Array) => Uint8Array;

export interface DigestValues {
  readonly userName: string;
  readonly realm: string;
  readonly nonce: string;
  readonly cnonce: string;
  /** Eight hex digits, exactly as the client sent them. */
  readonly nonceCount: string;
  readonly qop: string;
  readonly digestUri: string;
  /** Null when the client does not name one. */
  readonly authzid: string | null;
  /** If false, all text is encoded as ISO 8859-1. */
  readonly isUtf8: boolean;
}

export class DigestResponse {
  readonly #values: DigestValues;
  readonly #md5: Md5;
  /** HEX(H(A1)). */
  readonly #secret: string;

  constructor(values: DigestValues, password: string, md5: Md5) {
    this.#values = values;
    this.#md5 = md5;
    const { userName, realm, nonce, cnonce, authzid, isUtf8 } = values;
    const parts = [md5(joined([userName, realm, password].map(ownCharset)))];
    for (const text of authzid === null ? [nonce, cnonce] : [nonce, cnonce, authzid]) {
      parts.push(encoded(text, isUtf8));
    }
    this.#secret = this.#hex(joined(parts));
  }

  /** The client's proof that it knows the password. */
  get ofClient(): string {
    return this.#response('AUTHENTICATE');
  }

  /** The server's proof that it knows the password. */
  get ofServer(): string {
    return this.#response('');
  }

  #response(method: string): string {
    const { nonce, nonceCount, cnonce, qop, digestUri, isUtf8 } = this.#values;
    const request = this.#hex(encoded(`${method}:${digestUri}`, isUtf8));
    const all = [this.#secret, nonce, nonceCount, cnonce, qop, request];
    return this.#hex(encoded(all.join(':'), isUtf8));
  }

  #hex(bytes: Uint8Array): string {
    return bytesToHex(this.#md5(bytes));
  }
}

/** User, realm and password are each hashed as ISO 8859-1 if that charset can represent them. */
function ownCharset(text: string): Uint8Array {
  const exceedsLatin1 = /[\u0100-\uffff]/.test(text);
  return encoded(text, exceedsLatin1);
}

function encoded(text: string, isUtf8: boolean): Uint8Array {
  if (isUtf8) return utf8Encode(text);
  return Uint8Array.from({ length: text.length }, (_, index) => text.charCodeAt(index));
}

/** Joins the parts with colons. */
function joined(parts: readonly Uint8Array[]): Uint8Array {
  const colons = Math.max(0, parts.length - 1);
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, colons));
  let at = 0;
  for (const part of parts) {
    if (at > 0) bytes[at++] = 0x3a;
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}
