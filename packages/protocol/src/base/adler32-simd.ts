/**
 * Loads a WebAssembly implementation of Adler-32 (`adler32.wat`), if the runtime supports SIMD. For
 * a one-kilobyte transaction, that implementation is three times as fast as plain JavaScript. This
 * file declares its own WebAssembly types, because this package is compiled without the type
 * definitions of Node or browsers.
 */

const MODULE_BASE64 =
  'AGFzbQEAAAABDgJgAXsBf2AEf39/fwF/AwMCAAEFBAEBAQEHFAIGbWVtb3J5AgAHYWRsZXIzMgABCtgCAhkAIAD9' +
  'GwAgAP0bAWogAP0bAiAA/RsDamoLuwICAn8EewNAIAEgAGtBcHEhBCAEBEAgBEGwK0sEQEGwKyEECyAAIARqIQX9' +
  'DAAAAAAAAAAAAAAAAAAAAAAhB/0MAAAAAAAAAAAAAAAAAAAAACEI/QwAAAAAAAAAAAAAAAAAAAAAIQkDQCAA/QAE' +
  'ACEGIAggB/2uASEIIAcgBv19/X/9rgEhByAJIAb9iQH9DBAADwAOAA0ADAALAAoACQD9ugEgBv2KAf0MCAAHAAYA' +
  'BQAEAAMAAgABAP26Af2uAf2uASEJIABBEGohACAAIAVJDQALIAMgAiAEbGogCBAAQQR0IAkQAGpqQfH/A3AhAyAC' +
  'IAcQAGpB8f8DcCECDAELCwJAA0AgACABTw0BIAIgAC0AAGohAiADIAJqIQMgAEEBaiEADAALCyADQfH/A3BBEHQg' +
  'AkHx/wNwcgs=';

/** Capacity of the module's memory, in bytes. Longer input is processed in parts. */
export const SIMD_BYTES_MAX = 1 << 16;

export interface SimdAdler32 {
  /** The caller copies the input here before calling `sum`. */
  readonly memory: Uint8Array;
  /** Updates the sums `a` and `b` with memory[start, end), and returns them packed in an int32. */
  readonly sum: (start: number, end: number, a: number, b: number) => number;
}

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  readonly adler32: SimdAdler32['sum'];
}

interface Runtime {
  readonly WebAssembly?: {
    readonly Module: new (bytes: Uint8Array) => object;
    readonly Instance: new (module: object) => { readonly exports: Exports };
  };
  readonly atob?: (text: string) => string;
}

export function simdModuleBytes(decode: (text: string) => string): Uint8Array {
  const text = decode(MODULE_BASE64);
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

/** Returns null if the runtime cannot run the module. */
export function findSimdAdler32(): SimdAdler32 | null {
  // oxlint-disable-next-line no-restricted-globals -- only to detect a faster implementation
  const { WebAssembly: runtime, atob: decode } = globalThis as Runtime;
  if (runtime === undefined || decode === undefined) return null;
  try {
    const { exports } = new runtime.Instance(new runtime.Module(simdModuleBytes(decode)));
    return { memory: new Uint8Array(exports.memory.buffer), sum: exports.adler32 };
  } catch {
    return null;
  }
}
