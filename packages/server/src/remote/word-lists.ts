/**
 * Parses the replies to the four-letter words `cons`, `dump` and `wchc`. Apache and Zabra servers
 * use the same formats.
 */

export interface OpenConnection {
  readonly id: string;
  readonly address: string;
  readonly sinceMs: number;
  readonly timeoutMs: number;
  readonly requestCount: number;
}

const CONNECTION =
  /^ \/(\S+?)\[\d+\]\(.*?\brecved=(\d+),.*?\bsid=(0x[0-9a-f]+),.*?\best=(\d+),to=(\d+)/;

export function parseCons(text: string): OpenConnection[] {
  return text.split('\n').flatMap((line) => {
    const [, address = '', received, id, sinceMs, timeoutMs] = CONNECTION.exec(line) ?? [];
    if (id === undefined) return [];
    const requestCount = Number(received);
    return { id, address, sinceMs: Number(sinceMs), timeoutMs: Number(timeoutMs), requestCount };
  });
}

/** The paths of the ephemerals in a reply to `dump`, by session ID. */
export function parseDump(text: string): ReadonlyMap<string, readonly string[]> {
  return parsePathsBySession(text.slice(Math.max(0, text.indexOf('\nSessions with Ephemerals'))));
}

/** Each session is on its own line, followed by its paths, which are indented by a tab. */
export function parsePathsBySession(text: string): ReadonlyMap<string, readonly string[]> {
  const bySession = new Map<string, string[]>();
  let paths: string[] = [];
  for (const line of text.split('\n')) {
    const id = /^(0x[0-9a-f]+):?$/.exec(line)?.[1];
    if (line.startsWith('\t/')) paths.push(line.slice(1));
    else paths = id === undefined ? [] : (bySession.get(id) ?? []);
    if (id !== undefined) bySession.set(id, paths);
  }
  return bySession;
}
