/** Classifies the errors of the web console's API, and turns them into messages for the user. */

import { isZooKeeperError } from '@zabra/client';
import type { ErrorKind } from './shapes.ts';

export class Refusal extends Error {
  readonly kind: ErrorKind;

  constructor(kind: ErrorKind, message: string) {
    super(message);
    this.kind = kind;
  }
}

const KINDS: Readonly<Record<string, ErrorKind>> = {
  NOAUTH: 'forbidden',
  AUTHFAILED: 'forbidden',
  NONODE: 'missing',
  BADVERSION: 'conflict',
  NODEEXISTS: 'conflict',
  NOTEMPTY: 'conflict',
  INVALIDACL: 'invalid',
  BADARGUMENTS: 'invalid',
  CONNECTIONLOSS: 'unavailable',
  SESSIONEXPIRED: 'unavailable',
};

export function refusalOf(error: unknown): Refusal {
  if (error instanceof Refusal) return error;
  const message = error instanceof Error ? error.message : String(error);
  if (!isZooKeeperError(error)) return new Refusal('failed', message);
  // The client's messages may name the session.
  const text = message.replaceAll(/\bsession 0x[0-9a-f]+/gi, 'session');
  return new Refusal(KINDS[error.code] ?? 'failed', text);
}

export function forbidden(action: string, path: string): Refusal {
  const remedy = 'Sign in as a user that has this permission';
  return new Refusal('forbidden', `Cannot ${action} "${path}": its ACL forbids it. ${remedy}`);
}
