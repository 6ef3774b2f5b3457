/**
 * SaslRunner produces the client's SASL tokens by calling the mechanism that the application
 * supplied. It starts a new SASL exchange for each connection. When the login ends, it waits for
 * any running call to finish and then disposes of the exchange.
 */

import type { SaslStep, SaslStepResult } from '../session/session-ready.ts';
import type { SaslExchange, SaslMechanism } from './client-options.ts';

interface Login {
  readonly connection: number;
  readonly abort: AbortController;
  exchange: SaslExchange | null;
  /** The latest step. */
  step: Promise<unknown>;
}

export class SaslRunner {
  readonly #mechanism: SaslMechanism;
  #login: Login | null = null;

  constructor(mechanism: SaslMechanism) {
    this.#mechanism = mechanism;
  }

  /** Calls the mechanism after the current turn, so that it cannot reenter the machine. */
  run({ connection, host, port, challenge }: SaslStep, address: string): Promise<SaslStepResult> {
    if (this.#login?.connection !== connection) this.end();
    const login = this.#login ?? {
      connection,
      abort: new AbortController(),
      exchange: null,
      step: Promise.resolve(),
    };
    this.#login = login;
    const { signal } = login.abort;
    const step = login.step.then(async () => {
      login.exchange ??= await this.#mechanism({ host, port, address, signal });
      signal.throwIfAborted();
      return await login.exchange.step(challenge);
    });
    login.step = step;
    return step;
  }

  /** Called when the login succeeds or fails, or its connection closes. */
  end(): void {
    const login = this.#login;
    if (login === null) return;
    this.#login = null;
    queueMicrotask(() => login.abort.abort());
    const dispose = () => login.exchange?.dispose?.();
    // The outcome of the login is decided, and a failed cleanup must not change it.
    login.step.then(dispose, dispose).catch(() => {});
  }
}
