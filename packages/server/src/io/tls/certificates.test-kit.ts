/**
 * Generates test CAs and certificates (RFC 5280) using only Node's built-in modules. The encoder
 * shares no code with the server's parser.
 */

import crypto from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { javaHost } from '@zabra/protocol';

/** Encodes one DER value. */
export function der(tag: number, ...contents: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(contents);
  const { length } = content;
  const digits = bigEndian(length);
  const head = length < 0x80 ? [tag, length] : [tag, 0x80 | digits.length, ...digits];
  return Buffer.concat([Buffer.from(head), content]);
}

function bigEndian(value: number): Buffer {
  const hex = value.toString(16);
  return Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex');
}

export function derInteger(value: number): Buffer {
  const digits = bigEndian(value);
  return der(0x02, Buffer.alloc((digits[0] ?? 0) < 0x80 ? 0 : 1), digits);
}

/** Encodes the time `days` from now as UTCTime, or as GeneralizedTime if `tag` is 0x18. */
export function derTime(days: number, tag = 0x17): Buffer {
  const text = new Date(Date.now() + days * DAY_MS).toISOString().replaceAll(/[-:T]|\.\d+/g, '');
  return der(tag, Buffer.from(tag === 0x17 ? text.slice(2) : text));
}

export function derOid(text: string): Buffer {
  const [first = 0, second = 0, ...rest] = text.split('.').map(Number);
  const bytes = [first * 40 + second, ...rest].flatMap((arc) => {
    const digits = [arc & 0x7f];
    for (let left = Math.floor(arc / 128); left > 0; left = Math.floor(left / 128)) {
      digits.unshift((left & 0x7f) | 0x80);
    }
    return digits;
  });
  return der(0x06, Buffer.from(bytes));
}

/** Attributes as (type, value), one per RDN. Values are encoded as UTF8String. */
export type Subject = readonly (readonly [type: string, value: string])[];

export function derName(subject: Subject): Buffer {
  const rdns = subject.map(([type, value]) =>
    der(0x31, der(0x30, derOid(type), der(0x0c, Buffer.from(value)))),
  );
  return der(0x30, ...rdns);
}

export const CN = '2.5.4.3';
const DAY_MS = 86_400_000;
export const TRUE = der(0x01, Buffer.from([0xff]));

const KEY_TYPES = {
  'P-256': () => crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  'P-384': () => crypto.generateKeyPairSync('ec', { namedCurve: 'P-384' }),
  'RSA-2048': () => crypto.generateKeyPairSync('rsa', { modulusLength: 2048 }),
  'RSA-1024': () => crypto.generateKeyPairSync('rsa', { modulusLength: 1024 }),
  'RSA-1000': () => crypto.generateKeyPairSync('rsa', { modulusLength: 1000 }),
  'P-192': () => crypto.generateKeyPairSync('ec', { namedCurve: 'prime192v1' }),
  'RSA-768': () => crypto.generateKeyPairSync('rsa', { modulusLength: 768 }),
  Ed25519: () => crypto.generateKeyPairSync('ed25519'),
};

/** `pss` is SHA-256 with RSA-PSS padding. */
export type Hash = 'sha256' | 'sha1' | 'md5' | 'pss';

const SHA256 = der(0x30, derOid('2.16.840.1.101.3.4.2.1'), der(0x05));
const PSS_PARAMETERS = der(
  0x30,
  der(0xa0, SHA256),
  der(0xa1, der(0x30, derOid('1.2.840.113549.1.1.8'), SHA256)),
  der(0xa2, derInteger(32)),
);
/** By key type and hash. */
const ALGORITHMS: Readonly<Record<string, Buffer>> = {
  'ec sha256': der(0x30, derOid('1.2.840.10045.4.3.2')),
  'ec sha1': der(0x30, derOid('1.2.840.10045.4.1')),
  'rsa sha256': der(0x30, derOid('1.2.840.113549.1.1.11'), der(0x05)),
  'rsa sha1': der(0x30, derOid('1.2.840.113549.1.1.5'), der(0x05)),
  'rsa md5': der(0x30, derOid('1.2.840.113549.1.1.4'), der(0x05)),
  'rsa pss': der(0x30, derOid('1.2.840.113549.1.1.10'), PSS_PARAMETERS),
  'ed25519 sha256': der(0x30, derOid('1.3.101.112')),
};

export interface CertificateSpec {
  readonly subject: Subject;
  readonly dnsNames?: readonly string[];
  readonly ips?: readonly string[];
  /** The validity period, in days from now. */
  readonly days?: readonly [number, number];
  readonly keyType?: keyof typeof KEY_TYPES;
  /** An existing key, in place of a new one. */
  readonly key?: crypto.KeyObject;
  readonly hash?: Hash;
  readonly extensions?: readonly Buffer[];
}

const YEAR = [-1, 365] as const;
let lastSerial = 1000;

/** A key and its certificate, self-signed if there is no issuer. It can sign others. */
export class Holder {
  readonly subject: Subject;
  readonly key: crypto.KeyObject;
  readonly serial = ++lastSerial;
  readonly issuer: Holder;
  readonly der: Buffer;

  constructor(wanted: CertificateSpec, issuer?: Holder) {
    const { subject, days = YEAR, keyType = 'P-256', hash } = wanted;
    this.subject = subject;
    this.key = wanted.key ?? KEY_TYPES[keyType]().privateKey;
    this.issuer = issuer ?? this;
    const names = [
      ...(wanted.dnsNames ?? []).map((name) => der(0x82, Buffer.from(name))),
      ...(wanted.ips ?? []).map((ip) => der(0x87, addressBytes(ip))),
    ];
    const extensions = [
      ...(names.length === 0 ? [] : [extension('2.5.29.17', false, der(0x30, ...names))]),
      ...(wanted.extensions ?? []),
    ];
    const body = der(
      0x30,
      der(0xa0, derInteger(2)),
      derInteger(this.serial),
      this.issuer.algorithm(hash),
      derName(this.issuer.subject),
      der(0x30, ...days.map((count) => derTime(count))),
      derName(subject),
      crypto.createPublicKey(this.key).export({ type: 'spki', format: 'der' }),
      ...(extensions.length === 0 ? [] : [der(0xa3, der(0x30, ...extensions))]),
    );
    this.der = this.issuer.signed(body, hash);
  }

  /** The certificate in PEM format. */
  get pem(): string {
    return pemOf('CERTIFICATE', this.der);
  }

  /** The key and the certificate in PEM format. The key is encrypted if a password is given. */
  keyAndCertificate(password?: string): string {
    const cipher = password === undefined ? {} : { cipher: 'aes-256-cbc', passphrase: password };
    return `${this.key.export({ type: 'pkcs8', format: 'pem', ...cipher })}${this.pem}`;
  }

  /** A new key and a certificate for it, in one PEM text. */
  issue(wanted: CertificateSpec, password?: string): string {
    return new Holder(wanted, this).keyAndCertificate(password);
  }

  algorithm(hash: Hash = 'sha256'): Buffer {
    const algorithm = ALGORITHMS[`${this.key.asymmetricKeyType} ${hash}`];
    if (algorithm === undefined) throw new Error(`This key cannot sign with ${hash}`);
    return algorithm;
  }

  /** A sequence of the body, the algorithm, the signature, and any further values. */
  signed(body: Buffer, hash: Hash = 'sha256', ...more: readonly Buffer[]): Buffer {
    const { key } = this;
    const pss = { key, padding: crypto.constants.RSA_PKCS1_PSS_PADDING, saltLength: 32 };
    const signature =
      hash === 'pss'
        ? crypto.sign('sha256', body, pss)
        : crypto.sign(key.asymmetricKeyType === 'ed25519' ? null : hash, body, key);
    return der(0x30, body, this.algorithm(hash), der(0x03, Buffer.alloc(1), signature), ...more);
  }
}

export interface AuthoritySpec extends Partial<CertificateSpec> {
  readonly pathLength?: number;
}

export class Authority extends Holder {
  constructor(name = 'Test Authority', wanted: AuthoritySpec = {}, issuer?: Holder) {
    const limit = wanted.pathLength === undefined ? [] : [derInteger(wanted.pathLength)];
    const constraints = extension('2.5.29.19', true, der(0x30, TRUE, ...limit));
    const extensions = [constraints, ...(wanted.extensions ?? [])];
    super({ subject: [[CN, name]], ...wanted, extensions }, issuer);
  }
}

export function pemOf(label: string, bytes: Buffer): string {
  const lines = (bytes.toString('base64').match(/.{1,64}/g) ?? []).join('\n');
  return `-----BEGIN ${label}-----\n${lines}\n-----END ${label}-----\n`;
}

function addressBytes(ip: string): Buffer {
  if (!ip.includes(':')) return Buffer.from(ip.split('.').map(Number));
  const groups = javaHost(ip).split(':');
  return Buffer.from(groups.map((group) => group.padStart(4, '0')).join(''), 'hex');
}

/** Writes the text to a file in the directory, and returns the file's path. */
export function writePem(directory: string, name: string, text: string | Buffer): string {
  const file = path.join(directory, name);
  fs.writeFileSync(file, text);
  return file;
}

export function extension(oid: string, isCritical: boolean, value: Buffer): Buffer {
  return der(0x30, derOid(oid), ...(isCritical ? [TRUE] : []), der(0x04, value));
}

const PURPOSES = { serverAuth: 1, clientAuth: 2, codeSigning: 3, OCSPSigning: 9 } as const;

export function extendedKeyUsage(...purposes: readonly (keyof typeof PURPOSES)[]): Buffer {
  const oids = purposes.map((purpose) => derOid(`1.3.6.1.5.5.7.3.${PURPOSES[purpose]}`));
  return extension('2.5.29.37', false, der(0x30, ...oids));
}

const USAGES = {
  digitalSignature: 0x80,
  keyEncipherment: 0x20,
  keyAgreement: 0x08,
  keyCertSign: 0x04,
} as const;

export function keyUsage(usage: keyof typeof USAGES): Buffer {
  const bit = USAGES[usage];
  return extension('2.5.29.15', true, der(0x03, Buffer.from([Math.log2(bit), bit])));
}
