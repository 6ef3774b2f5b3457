/**
 * Chroot is the prefix that the client adds to outgoing paths and strips from incoming ones, so
 * that a program sees its subtree as the whole tree. Servers are not aware of the prefix. See
 * client-protocol.md 18.
 */

import { isSequentialMode, ROOT_PATH } from '@zabra/protocol';
import { Misfit } from './request-writer.ts';
import { TEXT } from './value-rules.ts';

export class Chroot {
  /** The path of the client's root on the server; empty for no chroot, never a lone slash. */
  readonly prefix: string;

  constructor(prefix: string) {
    this.prefix = prefix === ROOT_PATH ? '' : prefix;
  }

  /** Throws if the path is not a string, because coercion would name a different znode. */
  toServer(path: string): string {
    if (typeof path !== 'string') throw new Misfit(path, TEXT);
    if (this.prefix === '') return path;
    return path === ROOT_PATH ? this.prefix : this.prefix + path;
  }

  /** Leaves `/` unprefixed, so that the server rejects a delete of the client's own root. */
  toServerDeleted(path: string): string {
    return path === ROOT_PATH ? ROOT_PATH : this.toServer(path);
  }

  /** The name of a sequential child of the root may consist of only its number. */
  toServerCreated(path: string, flags: number): string {
    return path === ROOT_PATH && isSequentialMode(flags)
      ? this.prefix + ROOT_PATH
      : this.toServer(path);
  }

  /** A path outside the chroot, such as that of the configuration, is returned unchanged. */
  toClient(serverPath: string): string {
    const { prefix } = this;
    if (prefix === '' || !serverPath.startsWith(prefix)) return serverPath;
    if (serverPath.length === prefix.length) return ROOT_PATH;
    return serverPath.startsWith('/', prefix.length) ? serverPath.slice(prefix.length) : serverPath;
  }
}
