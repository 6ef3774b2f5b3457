/**
 * Defines the kinds of damage that a simulated disk can suffer. Each kind affects one position in
 * one file.
 */

import { type DiskFile, SECTOR_BYTES } from '../log/in-memory/disk-file.ts';
import { FileDamage } from '../log/in-memory/file-damage.ts';

export const DAMAGE_KINDS = [
  'flipped bit',
  'zeroed block',
  'misdirected block',
  'unreadable block',
  'truncated',
  'deleted',
] as const;

export type DamageKind = (typeof DAMAGE_KINDS)[number];

export interface DamageTarget {
  readonly kind: DamageKind;
  /** The byte offset in the file. */
  readonly position: number;
  /** 0 to 7. */
  readonly bit: number;
  /** The contents of a misdirected write: bytes from another file or offset. */
  readonly stray: Uint8Array;
}

export function damageFile(file: DiskFile, { kind, position, bit, stray }: DamageTarget): void {
  const damage = file.damage ?? new FileDamage();
  file.damage = damage;
  const start = position - (position % SECTOR_BYTES);
  const block = new Uint8Array(Math.min(SECTOR_BYTES, file.sizeBytes - start));
  switch (kind) {
    case 'flipped bit':
      return damage.overwrite(
        position,
        Uint8Array.of((file.content()[position] ?? 0) ^ (1 << bit)),
      );
    case 'misdirected block':
      block.set(stray.subarray(0, block.length));
      return damage.overwrite(start, block);
    case 'zeroed block':
      return damage.overwrite(start, block);
    case 'unreadable block':
      return damage.makeUnreadable(start, start + block.length);
    case 'truncated':
      damage.sizeBytesMax = Math.min(damage.sizeBytesMax, position);
      return;
    case 'deleted':
      damage.isDeleted = true;
  }
}
