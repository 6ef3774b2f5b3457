/**
 * Reads the credentials of a request to the AdminServer, and words the refusal if they do not
 * suffice for its command. `peer/admin-adapter` holds the rules.
 */

import { isUtf8 } from 'node:buffer';
import type http from 'node:http';
import { TLSSocket } from 'node:tls';
import { type Id, javaHost } from '@zabra/protocol';
import type { AdminSettings } from '../config/admin-settings.ts';
import { X509_SCHEME } from '../ops/identity/x509-provider.ts';
import type { AdminAdapter, Asker } from '../peer/admin-adapter.ts';
import type { Reader } from '../peer/view/admin-commands.ts';
import type { Json } from '../peer/view/json-text.ts';
import { AdminIdentity } from './admin-identity.ts';

interface Refusal {
  readonly status: number;
  readonly json: Json;
}

const ADVICE =
  'This command needs a super user: set DigestAuthenticationProvider.superDigest, and send the ' +
  "header 'Authorization: digest USER:PASSWORD'";

export class AdminAccess {
  readonly #adapter: AdminAdapter;
  readonly #identity: AdminIdentity;
  readonly #warn: (message: string) => void;

  constructor(adapter: AdminAdapter, settings: AdminSettings, warn: (message: string) => void) {
    this.#adapter = adapter;
    this.#identity = new AdminIdentity(settings, warn);
    this.#warn = warn;
  }

  close(): void {
    this.#identity.close();
  }

  /** Null if the caller is a super user. */
  async refuseAction(command: string, request: http.IncomingMessage): Promise<Refusal | null> {
    return this.#refusal(command, await this.#askerOf(request));
  }

  async admitToReport(command: string, request: http.IncomingMessage): Promise<Refusal | Reader> {
    // `admin.needClientAuth` admits only certificates that the members trust.
    if (request.socket instanceof TLSSocket && request.socket.authorized) return 'privileged';
    const asker = await this.#askerOf(request);
    const refusal = this.#refusal(command, asker);
    if (refusal === null) return 'privileged';
    return this.#adapter.shows(command, asker) ? 'public' : refusal;
  }

  #refusal(command: string, asker: Asker): Refusal | null {
    const refuse = (status: number, error: string): Refusal => {
      return { status, json: { command, error, zabra_advice: ADVICE } };
    };
    if (asker.scheme === '') return refuse(401, 'Auth info is missing for the command');
    const evaluation = this.#adapter.evaluate(asker);
    if (evaluation === 'unknown') return refuse(401, 'Not authenticated');
    return evaluation === 'forbidden' ? refuse(403, 'Not authorized') : null;
  }

  async #askerOf({ headers, socket }: http.IncomingMessage): Promise<Asker> {
    // A password may contain spaces.
    const [, scheme = '', data = null] =
      /^([^ ]*)(?: (.*))?$/s.exec(headerText(headers.authorization ?? '')) ?? [];
    const host = javaHost(socket.remoteAddress ?? '');
    const unproven = ({ message }: Error): readonly Id[] => {
      this.#warn(`Cannot authenticate ${host} by x509: ${message}`);
      return [];
    };
    const proven = scheme === X509_SCHEME ? await this.#identity.of(socket).catch(unproven) : [];
    return { host, proven, scheme, data };
  }
}

/** Node reads a header as Latin-1, which Java's clients send; curl sends UTF-8. */
function headerText(latin1: string): string {
  const bytes = Buffer.from(latin1, 'latin1');
  return isUtf8(bytes) ? bytes.toString('utf8') : latin1;
}
