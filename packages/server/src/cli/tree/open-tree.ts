/** Opens the znode tree that a command-line argument names: on running servers or in a file. */

import fs from 'node:fs';
import process from 'node:process';
import { pipeline } from 'node:stream';
import v8 from 'node:v8';
import { createGunzip } from 'node:zlib';
import { orElse } from '../../config/attempt.ts';
import { loadBackup } from '../../offline/backup/backup.ts';
import { isHistory } from '../../offline/stored-history.ts';
import { openSession, type SessionFlags } from '../../remote/session.ts';
import { printToStderr } from '../terminal/exit.ts';
import { Progress } from '../terminal/progress.ts';
import { hasExportHeader, readExport } from '../../subtree/export-file.ts';
import { LiveTree } from '../../subtree/live-tree.ts';
import { type TreeLocation, parseLocation } from './location.ts';
import { StoredTree } from '../../subtree/stored-tree.ts';
import type { Subtree, TreeSource } from '../../subtree/znode.ts';

const SNAPSHOT_MAGIC = 'ZKSN';

export interface SourceFlags extends SessionFlags {
  /** Accepts a fuzzy snapshot with a warning. */
  readonly acceptInexact?: boolean;
}

export async function openSubtree(
  text: string,
  flags: SourceFlags,
  readsAcls = true,
): Promise<Subtree> {
  const location = parseLocation(text);
  if (location.file !== '')
    return { tree: await openFile(location.file, flags), root: location.path };
  if (orElse(false, () => fs.statSync(text).isFile())) {
    printToStderr(
      `Reading "${text}" as a znode on ${location.servers}. For the file, pass "${text}:/"`,
    );
  }
  return { tree: await openLive(location, flags, readsAcls), root: location.path };
}

/** Throws if the location is not writable. */
export async function openTarget(
  text: string,
  flags: SessionFlags,
): Promise<Subtree & { readonly tree: LiveTree }> {
  const location = parseLocation(text);
  if (location.file === '')
    return { tree: await openLive(location, flags, true), root: location.path };
  throw new Error(
    `Cannot write to "${text}": it is a file, expected servers such as zk1:2181/path`,
  );
}

async function openLive({ servers }: TreeLocation, flags: SessionFlags, readsAcls: boolean) {
  const client = await openSession(servers, flags);
  try {
    // Sync, so that earlier commands' writes are visible on whichever member this is.
    await client.sync();
  } catch (error) {
    client.abandon();
    throw error;
  }
  return new LiveTree(client, readsAcls);
}

async function openFile(file: string, { acceptInexact }: SourceFlags): Promise<TreeSource> {
  const readText = (chunks: AsyncIterable<Uint8Array>): Promise<TreeSource> => {
    // Otherwise uncollected garbage takes more memory than the index of a million znodes.
    v8.setFlagsFromString('--optimize-for-size');
    return readExport(chunks, file, new Progress('Read').onZnode);
  };
  if (file === '-') return await readText(process.stdin);
  if (!fs.existsSync(file)) throw new Error(`Cannot read "${file}": there is no such file`);
  // A pipe can be read only once.
  const head = fs.statSync(file).isFile() ? await headOf(file) : '';
  const isSnapshot = head.startsWith(SNAPSHOT_MAGIC);
  if (isSnapshot || (isHistory(file) && !hasExportHeader(head))) {
    const wanted = { moment: null, acceptInexact, isTreeOnly: true };
    const { state, notes, damage } = await loadBackup(file, wanted);
    for (const note of [...damage, ...notes]) printToStderr(note);
    return new StoredTree(state.database.tree);
  }
  return await readText(chunksOf(file));
}

async function* chunksOf(file: string): AsyncGenerator<Buffer, void, void> {
  const stream = fs.createReadStream(file);
  try {
    yield* /\.gz$/i.test(file) ? pipeline(stream, createGunzip(), () => {}) : stream;
  } catch (error) {
    throw new Error(`Cannot read "${file}": ${(error as Error).message}`, { cause: error });
  }
}

async function headOf(file: string): Promise<string> {
  if (/\.snappy$/i.test(file)) return SNAPSHOT_MAGIC;
  for await (const chunk of chunksOf(file)) return chunk.toString('latin1');
  return '';
}
