/**
 * A client session that lets a test inspect and disrupt each request, and counts state listeners.
 */

import type { StateListener } from '@zabra/client';
import type { Request } from '@zabra/client/session';
import { ClientSession } from '#client/client/client-session.js';

/** Must call `send`, or set the request's code itself. */
export type Tap = (request: Request, send: () => Promise<void>) => Promise<void>;

export class TappedSession extends ClientSession {
  tap: Tap = (_, send) => send();
  listenerCount = 0;

  override attempt(request: Request, signal: AbortSignal | undefined): Promise<void> {
    return this.tap(request, () => super.attempt(request, signal));
  }

  override onState(listener: StateListener): () => void {
    const off = super.onState(listener);
    let isOn = true;
    this.listenerCount++;
    return () => {
      if (isOn) this.listenerCount--;
      isOn = false;
      off();
    };
  }
}
