/**
 * Downloads certificate revocation lists and OCSP responses, with limits on time and size. The URLs
 * come only from certificates that a trusted CA has signed, so a peer cannot choose them.
 */

import fs from 'node:fs/promises';

/** Java's default timeout for CRL downloads and OCSP requests. */
const FETCH_MS_MAX = 15_000;
/** About 600,000 entries. */
const CRL_BYTES_MAX = 32 * 1024 * 1024;
const OCSP_BYTES_MAX = 256 * 1024;

export async function fetchCrl(url: string): Promise<Buffer> {
  if (!/^file:/i.test(url)) return await download(url, {}, CRL_BYTES_MAX);
  const stat = await fs.stat(new URL(url));
  if (!stat.isFile()) throw new Error('it is not a regular file');
  if (stat.size > CRL_BYTES_MAX) throw tooLarge(CRL_BYTES_MAX);
  return await fs.readFile(new URL(url));
}

export function fetchOcsp(url: string, request: Buffer): Promise<Buffer> {
  const headers = { 'Content-Type': 'application/ocsp-request' };
  return download(url, { method: 'POST', headers, body: request }, OCSP_BYTES_MAX);
}

async function download(url: string, request: RequestInit, bytesMax: number): Promise<Buffer> {
  if (!/^https?:/i.test(url)) throw new Error('its URL scheme is not supported');
  const signal = AbortSignal.timeout(FETCH_MS_MAX);
  const response = await fetch(url, { ...request, signal }).catch((error: Error) => {
    if (signal.aborted) throw error;
    throw new Error(`the request failed: ${String(error.cause ?? error.message)}`);
  });
  if (!response.ok) {
    await response.body?.cancel();
    throw new Error(`the HTTP status is ${response.status}`);
  }
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of response.body ?? []) {
    bytes += chunk.length;
    if (bytes > bytesMax) throw tooLarge(bytesMax);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function tooLarge(bytesMax: number): Error {
  return new Error(`it is larger than the limit of ${bytesMax} bytes`);
}
