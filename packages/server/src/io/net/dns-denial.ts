/**
 * Asks the DNS servers directly whether a name has been removed. The system resolver cannot tell:
 * if another source follows `dns` in nsswitch.conf, it reports an outage as a name that does not
 * exist.
 */

import { Resolver } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';

const TIMEOUT_MS = 2000;

/** Whether DNS answers that the name has no address, both as it is and in each search domain. */
export async function isDeniedByDns(host: string): Promise<boolean> {
  const text = await readFile('/etc/resolv.conf', 'utf8').catch(() => '');
  const domains = host.endsWith('.') ? [] : searchDomains(text);
  const resolver = new Resolver({ timeout: TIMEOUT_MS, tries: 1 });
  const isDenied = (name: string): Promise<boolean> =>
    resolver.resolve4(name).then(
      () => false,
      ({ code }: NodeJS.ErrnoException) => code === 'ENOTFOUND' || code === 'ENODATA',
    );
  const names = [host, ...domains.map((domain) => `${host}.${domain}`)];
  return (await Promise.all(names.map(isDenied))).every(Boolean);
}

/** The search list in a resolv.conf. The last `search` or `domain` line counts. */
function searchDomains(text: string): readonly string[] {
  const lines = text.split('\n').map((line) => line.trim().split(/\s+/));
  const last = lines.findLast(([keyword]) => keyword === 'search' || keyword === 'domain');
  return last?.slice(1).filter((domain) => domain !== '.') ?? [];
}
