/**
 * The plain data of a fuzz run: inputs, visits to a state, and batches. A batch is generated from a
 * seed, reduced by the shrinker, and saved to a file as a regression test.
 */

import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';

const HEX_BYTES_MAX = 1000;
const PACKED = 'brotli ';

/** One message and how it arrives. */
export interface Input {
  /** The row of the coverage table: an operation, or another kind of message. */
  readonly what: string;
  readonly isMutated: boolean;
  readonly bytes: Uint8Array;
  /** Offsets at which its bytes are cut into reads. */
  readonly cuts: readonly number[];
  /** Whether the server runs a turn after each read, instead of only after the last. */
  readonly isSlow: boolean;
  /** The number of trailing bytes that are held back and sent with the next input. */
  readonly kept: number;
  /** The number of turns to run after this input. */
  readonly turns: number;
  /** Whether to re-enter the visit's state first, if the connection has left it. */
  readonly isFresh: boolean;
  /** Decides what the healthy sessions do meanwhile; -1 for nothing. */
  readonly healthy: number;
}

/** Inputs to connections in one state. */
export interface Visit {
  readonly state: string;
  readonly inputs: readonly Input[];
}

/** Begins and ends with a server that has nothing but its healthy sessions. */
export type Batch = readonly Visit[];

export function inputCount(batch: Batch): number {
  return batch.reduce((sum, { inputs }) => sum + inputs.length, 0);
}

/** A past failure, as stored in a regression file. */
export interface Regression {
  /** The server's kind. */
  readonly server: string;
  /** What was wrong, in a sentence. */
  readonly fault: string;
  /** How often the batches are run, one after another on one server. */
  readonly times: number;
  readonly batches: readonly Batch[];
}

/** Serializes a regression. Short byte arrays are hex; long ones are compressed and base64. */
export function regressionText({ server, fault, times, batches }: Regression): string {
  const replacer = (_key: string, value: unknown): unknown =>
    value instanceof Uint8Array ? bytesText(value) : value;
  return `${JSON.stringify({ server, fault, times, batches }, replacer, 1)}\n`;
}

export function parseRegression(text: string): Regression {
  const reviver = (key: string, value: unknown): unknown =>
    key === 'bytes' ? textBytes(String(value)) : value;
  return JSON.parse(text, reviver) as Regression;
}

function bytesText(bytes: Uint8Array): string {
  if (bytes.length <= HEX_BYTES_MAX) return Buffer.from(bytes).toString('hex');
  const params = { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS };
  return PACKED + brotliCompressSync(bytes, { params }).toString('base64');
}

function textBytes(text: string): Uint8Array {
  if (!text.startsWith(PACKED)) return Uint8Array.from(Buffer.from(text, 'hex'));
  return Uint8Array.from(brotliDecompressSync(Buffer.from(text.slice(PACKED.length), 'base64')));
}
