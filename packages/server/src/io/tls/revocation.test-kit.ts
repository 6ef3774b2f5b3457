/**
 * Revocation data for tests: CRLs and OCSP responses, valid or faulty in one way, and an HTTP
 * server on loopback that publishes them.
 */

import crypto from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import {
  der,
  derInteger,
  derName,
  derOid,
  derTime,
  extension,
  type Hash,
  type Holder,
} from './certificates.test-kit.ts';

const GENERALIZED = 0x18;
const KEY_COMPROMISE = der(0x30, extension('2.5.29.21', false, der(0x0a, Buffer.from([1]))));

/** A DistributionPointName field with one URL. */
export function pointName(url: string): Buffer {
  return der(0xa0, der(0xa0, der(0x86, Buffer.from(url))));
}

export function crlPoints(...urls: readonly string[]): Buffer {
  return extension('2.5.29.31', false, der(0x30, ...urls.map((url) => der(0x30, pointName(url)))));
}

export function responderAt(url: string): Buffer {
  const access = der(0x30, derOid('1.3.6.1.5.5.7.48.1'), der(0x86, Buffer.from(url)));
  return extension('1.3.6.1.5.5.7.1.1', false, der(0x30, access));
}

/** The IssuingDistributionPoint extension. */
export function crlScope(...fields: readonly Buffer[]): Buffer {
  return extension('2.5.29.28', true, der(0x30, ...fields));
}

interface Signing {
  /** thisUpdate and nextUpdate, in days from now. */
  readonly days?: readonly number[];
  readonly signer?: Holder;
  readonly hash?: Hash;
  readonly extensions?: readonly Buffer[];
}

export interface CrlOptions extends Signing {
  readonly revoked?: readonly Holder[];
  /** The number of entries for unrelated certificates, listed before `revoked`. */
  readonly otherCount?: number;
}

export function makeCrl(issuer: Holder, options: CrlOptions = {}): Buffer {
  const { days = [-1, 7], signer = issuer, hash, extensions = [] } = options;
  const serials = [
    ...Array.from({ length: options.otherCount ?? 0 }, (_, index) => 2 ** 40 + index),
    ...(options.revoked ?? []).map(({ serial }) => serial),
  ];
  const time = derTime(-1);
  const entries = serials.map((serial) => der(0x30, derInteger(serial), time, KEY_COMPROMISE));
  const body = der(
    0x30,
    derInteger(1),
    signer.algorithm(hash),
    derName(issuer.subject),
    ...days.map((count) => derTime(count)),
    ...(entries.length === 0 ? [] : [der(0x30, Buffer.concat(entries))]),
    der(0xa0, der(0x30, extension('2.5.29.20', false, derInteger(2)), ...extensions)),
  );
  return signer.signed(body, hash);
}

export interface OcspOptions extends Signing {
  readonly status?: 'good' | 'revoked' | 'unknown';
  readonly embedded?: readonly Holder[];
}

export function makeOcsp({ issuer, serial }: Holder, options: OcspOptions = {}): Buffer {
  const { days = [-1, 7], signer = issuer, hash, embedded = [], extensions = [] } = options;
  const [thisUpdate = 0, nextUpdate] = days;
  const status = {
    good: der(0x80),
    revoked: der(0xa1, derTime(-1, GENERALIZED)),
    unknown: der(0x82),
  }[options.status ?? 'good'];
  const id = der(
    0x30,
    der(0x30, derOid('1.3.14.3.2.26'), der(0x05)),
    ...[derName(issuer.subject), publicKeyBits(issuer)].map((bytes) => {
      return der(0x04, crypto.createHash('sha1').update(bytes).digest());
    }),
    derInteger(serial),
  );
  const next = nextUpdate === undefined ? [] : [der(0xa0, derTime(nextUpdate, GENERALIZED))];
  const data = der(
    0x30,
    der(0xa1, derName(signer.subject)),
    derTime(Math.min(thisUpdate, 0), GENERALIZED),
    der(0x30, der(0x30, id, status, derTime(thisUpdate, GENERALIZED), ...next)),
    ...(extensions.length === 0 ? [] : [der(0xa1, der(0x30, ...extensions))]),
  );
  const certificates = der(0xa0, der(0x30, ...embedded.map((one) => one.der)));
  const basic = signer.signed(data, hash, ...(embedded.length === 0 ? [] : [certificates]));
  const typed = der(0x30, derOid('1.3.6.1.5.5.7.48.1.1'), der(0x04, basic));
  return der(0x30, der(0x0a, Buffer.alloc(1)), der(0xa0, typed));
}

function publicKeyBits({ key }: Holder): Buffer {
  const publicKey = crypto.createPublicKey(key);
  if (key.asymmetricKeyType === 'rsa') return publicKey.export({ type: 'pkcs1', format: 'der' });
  const { x = '', y } = publicKey.export({ format: 'jwk' });
  const parts = [x, y ?? ''].map((part) => Buffer.from(part, 'base64url'));
  return Buffer.concat(y === undefined ? parts : [Buffer.from([4]), ...parts]);
}

/** Answers any request at or below a URL with the bytes that were published there, else 404. */
export class Publisher {
  readonly requests: string[] = [];
  readonly #files = new Map<string, Buffer>();
  readonly #server = http.createServer((request, response) => {
    const [, name = ''] = (request.url ?? '').split('/');
    const file = this.#files.get(name);
    this.requests.push(name);
    request.resume().once('end', () => {
      response.writeHead(file === undefined ? 404 : 200, { 'Content-Length': file?.length ?? 0 });
      response.end(file);
    });
  });
  #urlCount = 0;

  static async start(): Promise<Publisher> {
    const publisher = new Publisher();
    await once(publisher.#server.listen(0, '127.0.0.1'), 'listening');
    return publisher;
  }

  newUrl(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/${++this.#urlCount}`;
  }

  publish(url: string, file: Buffer): void {
    this.#files.set(new URL(url).pathname.slice(1), file);
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
