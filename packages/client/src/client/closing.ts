/**
 * Notifies the recipes that `close` was called. The state becomes CLOSED only when the server has
 * answered, and by then another client may own the session's locks.
 */

const closing = new WeakSet<object>();
const listenersOf = new WeakMap<object, Set<() => void>>();

/** Calls `listener`, immediately if the client is closing. Returns a function that cancels it. */
export function onClosing(client: object, listener: () => void): () => void {
  const listeners = listenersOf.get(client) ?? new Set();
  if (closing.has(client)) listener();
  else listenersOf.set(client, listeners.add(listener));
  return () => listeners.delete(listener);
}

export function announceClosing(client: object): void {
  const listeners = listenersOf.get(client) ?? [];
  closing.add(client);
  listenersOf.delete(client);
  for (const listener of listeners) listener();
}
