/**
 * Holds the SASL login for the sessions of the shell (`zkCli.sh`).
 *
 * The shell and the server both read `java.env`, so a Kerberos login that is configured only there
 * may be meant for the server. If such a login fails, the shell connects without SASL.
 */

import type { ConnectOptions, SaslMechanism } from '@zabra/client';
import { KerberosClient } from '../../io/kerberos/kerberos-client.ts';
import type { ClientSecurity } from '../../remote/client-configuration.ts';

/** How long an optional login waits for its ticket. */
const OPTIONAL_WAIT_MS = 5000;

export class ShellLogin {
  /** Empty for no login. */
  options: Pick<ConnectOptions, 'sasl' | 'saslMechanism'> = {};
  /** A failure would make the shell connect without SASL. */
  isOptional = false;
  #kerberos: KerberosClient | null = null;

  constructor(sasl: ClientSecurity['sasl'], timeoutMs: number) {
    if (sasl === null) return;
    if ('password' in sasl) {
      this.options = { sasl };
      return;
    }
    this.#kerberos = new KerberosClient(sasl);
    this.isOptional = sasl.isOptional;
    const { mechanism } = this.#kerberos;
    // The login must fail before the connection times out, or the client would retry forever.
    const bounded = within(Math.min(OPTIONAL_WAIT_MS, Math.ceil(timeoutMs / 2)), mechanism);
    this.options = { saslMechanism: (server) => (this.isOptional ? bounded : mechanism)(server) };
  }

  get isActive(): boolean {
    return Object.keys(this.options).length > 0;
  }

  onConnected(): void {
    this.isOptional = false;
  }

  /** The line that explains a failed Kerberos login; null if `reason` is about something else. */
  failureLine(reason: string): string | null {
    if (this.#kerberos === null || !reason.includes('SASL')) return null;
    return `Cannot log in with Kerberos: ${this.#kerberos.explain(reason)}`;
  }

  giveUp(): void {
    this.options = {};
    this.isOptional = false;
    this.#kerberos = null;
  }
}

function within(waitMs: number, mechanism: KerberosClient['mechanism']): SaslMechanism {
  return (server) =>
    new Promise((resolve, reject) => {
      const exchange = mechanism(server);
      const timer = setTimeout(() => {
        reject(new Error(`the KDC gave no ticket within ${waitMs} ms`));
        exchange.then((late) => late.dispose()).catch(() => {});
      }, waitMs);
      void exchange.then(resolve, reject).finally(() => clearTimeout(timer));
    });
}
