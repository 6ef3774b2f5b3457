/**
 * Names: a two-way mapping between a program's symbols and the actual values of one run on one
 * server, so that equivalent runs have equal transcripts. Paths are in the run's own subtree,
 * session IDs map to labels, and zxids are relative to the start of the run.
 */

import { counterOf, type Int64, int64Hex, ZXID_NONE } from '@zabra/protocol';

export class Names {
  /** Path of the run's subtree; stands nowhere else in any path. */
  readonly root: string;
  /** Last zxid before the run. */
  readonly zxidBase: number;
  lastZxid: number;
  readonly #sessions = new Map<string, Int64>();
  readonly #labels = new Map<string, string>();

  constructor(root: string, zxidBase: number) {
    this.root = root;
    this.zxidBase = zxidBase;
    this.lastZxid = zxidBase;
  }

  realPath(path: string): string {
    return path.replaceAll('$', this.root);
  }

  symbolicPath(path: string): string {
    return path.replaceAll(this.root, '$');
  }

  /** A zxid as `+n` behind the base; an older one without its epoch; as it is when it is none. */
  zxid(zxid: number): string {
    if (zxid > this.zxidBase) return `+${zxid - this.zxidBase}`;
    return String(zxid > 0 ? counterOf(zxid) : zxid);
  }

  onZxid(zxid: number): void {
    if (zxid !== ZXID_NONE && zxid > this.lastZxid) this.lastZxid = zxid;
  }

  onSession(label: string, hi: number, lo: number): void {
    this.#sessions.set(label, { hi, lo });
    this.#labels.set(int64Hex(hi, lo), label);
  }

  sessionOf(label: string): Int64 | undefined {
    return this.#sessions.get(label);
  }

  /** Of an id on the wire; 0 is nobody. */
  session(hi: number, lo: number): string {
    const hex = int64Hex(hi, lo);
    return hex === '0' ? '0' : (this.#labels.get(hex) ?? `unknown session 0x${hex}`);
  }

  get labels(): readonly string[] {
    return [...this.#sessions.keys()];
  }
}
