/**
 * Keeps passwords in ACLs out of a recording. People write `auth:user:password`, or a password
 * where `digest` expects its hash. A digest login without a colon has its credential for a name.
 */

import { type ClientInfo, type Id, JuteWriter, writeId } from '@zabra/protocol';
import { nodeHashes } from '../../io/hashes.ts';
import {
  DIGEST_ALGORITHMS,
  DIGEST_SCHEME,
  digestIdentity,
} from '../../ops/identity/digest-provider.ts';

export const AUTH_SCHEME = 'auth';
const MASK = 0x2a;
const COLON = 0x3a;
/** A name with a hash of 160, 256, 384 or 512 bits. */
const HASHED = /^[^:]*:(?:[\w+/]{27}=|[\w+/]{43}=|[\w+/]{64}|[\w+/]{86}==)$/;
const MASKED = /^[*:]+$/;

interface Decoded {
  /** The entries of a multi's part are flat. */
  readonly acl?: readonly (Id | { readonly id: Id })[] | null;
  readonly clientInfo?: readonly ClientInfo[] | null;
  readonly parts?: readonly object[];
}

/** Whether the name in this digest identity is the whole credential. Only the hash shows that. */
export function isNamedByCredential(id: string): boolean {
  const [name = ''] = id.split(':', 1);
  return DIGEST_ALGORITHMS.some((algorithm) => digestIdentity(name, algorithm, nodeHashes) === id);
}

/** The IDs in a decoded request or answer. */
export function idsIn(decoded: object): Id[] {
  const { acl, clientInfo, parts = [] } = decoded as Decoded;
  const users = (clientInfo ?? []).map(({ authScheme, user }) => ({
    scheme: authScheme,
    id: user,
  }));
  const entries = (acl ?? []).map((entry) => ('scheme' in entry ? entry : entry.id));
  return [...entries, ...users, ...parts.flatMap((part) => idsIn(part))];
}

/** Servers ignore the ID of `auth`, so only a masked digest ID changes an answer. */
export function hasMaskedId(decoded: object): boolean {
  return idsIn(decoded).some(({ scheme, id }) => scheme === DIGEST_SCHEME && MASKED.test(id));
}

/** Returns the frame or a masked copy. Lengths and colons stay, so a valid ID remains valid. */
export function withoutSecrets(frame: Buffer, decode: () => object): Buffer {
  if (!frame.includes(DIGEST_SCHEME) && !frame.includes(AUTH_SCHEME)) return frame;
  const secrets = idsIn(decode()).filter((one) => mayHoldSecret(one));
  const masked = secrets.length === 0 ? frame : Buffer.from(frame);
  for (const secret of secrets) {
    const w = new JuteWriter();
    writeId(w, secret);
    const encoded = w.toBytes();
    const mask = Buffer.from(secret.id).map((byte) => (byte === COLON ? byte : MASK));
    for (let at = masked.indexOf(encoded); at >= 0; at = masked.indexOf(encoded, at + 1)) {
      masked.set(mask, at + encoded.length - mask.length);
    }
  }
  return masked;
}

function mayHoldSecret({ scheme, id }: Id): boolean {
  if (!id) return false;
  if (scheme !== DIGEST_SCHEME) return scheme === AUTH_SCHEME;
  return !HASHED.test(id) || isNamedByCredential(id);
}
