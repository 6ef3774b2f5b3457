/** Lists all znodes of a server, one per line, to compare what two versions read. */

import { connect, type ZooKeeperClient } from '@zabra/client';

const READS_AT_ONCE = 200;

/** The path, data, ACL and stat of each znode, sorted by path. */
export async function readContents(client: ZooKeeperClient): Promise<string> {
  const lines: string[] = [];
  let paths: readonly string[] = ['/'];
  while (paths.length > 0) {
    const batch = paths.slice(0, READS_AT_ONCE);
    const found = await Promise.all(batch.map((path) => readZnode(client, path)));
    lines.push(...found.map(({ line }) => line));
    paths = [...paths.slice(READS_AT_ONCE), ...found.flatMap(({ children }) => children)];
  }
  return `${lines.sort().join('\n')}\n`;
}

/** The contents below a connect string, which may end in a chroot. */
export async function contentsAt(address: string): Promise<string> {
  await using zk = await connect(address);
  return await readContents(zk);
}

async function readZnode(
  client: ZooKeeperClient,
  path: string,
): Promise<{ readonly line: string; readonly children: readonly string[] }> {
  const [{ data, stat }, { acl }, { children }] = await Promise.all([
    client.getData(path),
    client.getACL(path),
    client.getChildren(path),
  ]);
  const text = data === null ? null : Buffer.from(data).toString('latin1');
  const line = JSON.stringify({ path, data: text, acl, stat }, (_, value: unknown) =>
    typeof value === 'bigint' ? `0x${value.toString(16)}` : value,
  );
  const below = path === '/' ? '' : path;
  return { line, children: children.map((name) => `${below}/${name}`) };
}
