/** Wraps a ZooKeeper client so that a test can delay its requests or make them fail. */

import type { ZooKeeperClient } from '@zabra/client';

const REQUESTS = /^(?:multi|multiRead|create|delete|setData|setACL|get\w+|exists|sync)$/;

/** Calls `hook` before and after each request. The hook can throw to simulate a kill. */
export function hookedClient(client: ZooKeeperClient, hook: () => Promise<void>): ZooKeeperClient {
  return new Proxy(client, {
    get(target, name) {
      const member = Reflect.get(target, name) as (...args: unknown[]) => Promise<unknown>;
      if (typeof member !== 'function') return member;
      if (!REQUESTS.test(String(name))) return member.bind(target);
      return async (...args: unknown[]) => {
        await hook();
        const result = await member.apply(target, args);
        await hook();
        return result;
      };
    },
  });
}
