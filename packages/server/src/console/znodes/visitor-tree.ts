/**
 * Reads the live tree for the web console's exports and imports. A read fails if the user lacks
 * permission.
 */

import { Perms } from '@zabra/client';
import { counted, sizeText } from '../../host/amount-text.ts';
import { LiveTree } from '../../subtree/live-tree.ts';
import type { TreeSource, Znode } from '../../subtree/znode.ts';
import type { Access } from '../access/access.ts';
import { type Grants, isGranted } from '../access/grants.ts';
import { forbidden, Refusal } from '../api/refusal.ts';

export const TRANSFER_BYTES_MAX = 32 << 20;
export const TRANSFER_COUNT_MAX = 100_000;

export function tooLarge(): Refusal {
  const limit = `${counted(TRANSFER_COUNT_MAX, 'znode')} or ${sizeText(TRANSFER_BYTES_MAX)}`;
  const remedy = 'Use "zabra tree export", "zabra tree import" or "zabra snapshot restore"';
  return new Refusal('limit', `Cannot transfer more than ${limit} in the console. ${remedy}`);
}

/** A copy of a znode includes the password hashes in its ACL, which only its admins may see. */
export function hidesHashes(grants: Grants, acl: Znode['acl']): boolean {
  return acl.some(({ scheme }) => scheme === 'digest') && !isGranted(grants, acl, Perms.ADMIN);
}

export class VisitorTree implements TreeSource {
  readonly hasSystemZnode = true;
  readonly #access: Access;
  readonly #live: LiveTree;
  #bytes = 0;

  constructor(access: Access) {
    this.#access = access;
    // Make only one attempt: the user is waiting and can retry.
    this.#live = new LiveTree(access.client, true, 1);
  }

  async read(paths: readonly string[], nameCountMax?: number): Promise<readonly (Znode | null)[]> {
    await Promise.all(paths.map((path) => this.#admit(path)));
    const znodes = await this.#live.read(paths, nameCountMax);
    for (const [index, znode] of znodes.entries()) {
      // The znode may have been created, or its ACL changed, since the first check.
      if (znode !== null) this.#check(paths[index] ?? '', znode.acl);
    }
    return znodes;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  async #admit(path: string): Promise<void> {
    const found = await this.#access.look(path);
    if (found === 'missing') return;
    if (found === 'forbidden') throw forbidden('read', path);
    this.#check(path, found.acl);
    this.#bytes += found.stat.dataLength;
    const isTooWide = found.stat.numChildren > TRANSFER_COUNT_MAX;
    if (isTooWide || this.#bytes > TRANSFER_BYTES_MAX) throw tooLarge();
  }

  #check(path: string, acl: Znode['acl']): void {
    if (!this.#access.permits(acl, Perms.READ)) throw forbidden('read', path);
    if (hidesHashes(this.#access.grants, acl)) throw forbidden('read the password hashes of', path);
  }
}
