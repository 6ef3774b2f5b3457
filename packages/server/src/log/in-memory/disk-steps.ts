/**
 * Splits each disk request into the steps that an operating system would take, and applies a step
 * to a simulated directory. A crash can occur between any two steps. The simulator's disk and the
 * disk of the unit tests (`log/memory-disk.test-kit`) both use this code.
 */

import type { DiskChange } from '../disk.ts';
import type { DiskNames } from './disk-names.ts';

/** One step of a request; the steps of a request are taken in order. */
export type Step =
  | { readonly kind: 'make'; readonly name: string }
  | { readonly kind: 'put'; readonly name: string; readonly at: number; readonly bytes: Uint8Array }
  | { readonly kind: 'grow' | 'cut'; readonly name: string; readonly bytes: number }
  | { readonly kind: 'sync-file' | 'unlink'; readonly name: string }
  | { readonly kind: 'rename'; readonly name: string; readonly to: string }
  | { readonly kind: 'sync-names' };

/** The name of a file that the request needs and does not find, or null. */
export function missingFile(names: DiskNames, request: DiskChange): string | null {
  const { kind } = request;
  if (kind === 'create' || kind === 'replace' || kind === 'remove') return null;
  return names.files.has(request.name) ? null : request.name;
}

export function stepsOf(request: DiskChange): Step[] {
  switch (request.kind) {
    case 'create':
      return [
        { kind: 'make', name: request.name },
        { kind: 'put', name: request.name, at: 0, bytes: request.bytes },
        { kind: 'grow', name: request.name, bytes: request.preallocateBytes },
        { kind: 'sync-file', name: request.name },
        { kind: 'sync-names' },
      ];
    case 'write':
      return writeSteps(request.name, request.position, request.pieces, request);
    case 'replace': {
      const name = `${request.name}.tmp`;
      return [
        { kind: 'make', name },
        { kind: 'put', name, at: 0, bytes: request.bytes },
        { kind: 'sync-file', name },
        { kind: 'rename', name, to: request.name },
        { kind: 'sync-names' },
      ];
    }
    case 'finish':
      return [
        { kind: 'sync-file', name: request.name },
        { kind: 'rename', name: request.name, to: request.to },
        { kind: 'sync-names' },
      ];
    case 'truncate':
      return [
        { kind: 'cut', name: request.name, bytes: request.bytes },
        { kind: 'sync-file', name: request.name },
      ];
    case 'remove': {
      const unlinks: Step[] = request.names.map((name) => ({ kind: 'unlink', name }));
      return [...unlinks, { kind: 'sync-names' }];
    }
    case 'sync':
      return [{ kind: 'sync-file', name: request.name }, { kind: 'sync-names' }];
  }
}

function writeSteps(
  name: string,
  position: number,
  pieces: readonly Uint8Array[],
  { growToBytes, sync }: { readonly growToBytes: number; readonly sync: boolean },
): Step[] {
  const steps: Step[] = [{ kind: 'grow', name, bytes: growToBytes }];
  let at = position;
  for (const bytes of pieces) {
    steps.push({ kind: 'put', name, at, bytes });
    at += bytes.length;
  }
  if (sync) steps.push({ kind: 'sync-file', name });
  return steps;
}

export function isSync({ kind }: Step): boolean {
  return kind === 'sync-file' || kind === 'sync-names';
}

export function take(names: DiskNames, step: Step): void {
  switch (step.kind) {
    case 'make':
      names.create(step.name);
      break;
    case 'put':
      names.files.get(step.name)?.write(step.at, step.bytes);
      break;
    case 'grow':
      names.files.get(step.name)?.grow(step.bytes);
      break;
    case 'cut':
      names.files.get(step.name)?.truncate(step.bytes);
      break;
    case 'sync-file':
      names.files.get(step.name)?.sync();
      break;
    case 'unlink':
      names.remove(step.name);
      break;
    case 'rename':
      names.rename(step.name, step.to);
      break;
    case 'sync-names':
      names.sync();
      break;
  }
}
