/**
 * LastGoodTrust provides the current contents of a truststore. While the file is unusable or
 * damaged, LastGoodTrust falls back to the last intact copy.
 *
 * The file is reloaded whenever it changes. If it were reloaded only on use, the fallback copy
 * could be outdated and still trust a CA that the operator has removed.
 */

import fs from 'node:fs';
import { orElse } from '../../config/attempt.ts';
import type { TlsTrust } from '../../config/tls-settings.ts';
import { currentAnchors } from './current-anchors.ts';
import { POLL_MS, readAuthorities, truststoreDamage } from './pem-files.ts';

export class LastGoodTrust {
  readonly #settings: TlsTrust;
  readonly #warn: (message: string) => void;
  readonly #files: readonly string[];
  #pem: string | null = null;
  /** The files' content when `#pem` was loaded. Avoids slow, blocking decryption if unchanged. */
  #content: string | null = null;

  constructor(settings: TlsTrust, warn: (message: string) => void) {
    this.#settings = settings;
    this.#warn = warn;
    this.#files = [settings.trustFile, settings.trustPassword.file].filter((file) => file !== '');
    for (const file of this.#files) {
      fs.watchFile(file, { interval: POLL_MS, persistent: false }, this.#read);
    }
    this.#read();
  }

  /** The anchors that are valid now. Throws if the file has never been usable. */
  anchors(): string {
    const fault = this.#read();
    if (this.#pem === null) throw new Error(fault ?? 'there is no truststore');
    if (fault !== null) this.#warn(`Using the previous truststore for an x509 login: ${fault}`);
    return currentAnchors(this.#pem);
  }

  close(): void {
    for (const file of this.#files) fs.unwatchFile(file, this.#read);
  }

  /** Reloads; returns the error or null. As on TLS ports, only the first load tolerates damage. */
  readonly #read = (): string | null => {
    const { prefix, trustFile, trustPassword } = this.#settings;
    try {
      const content = this.#files.map(contentOf).join(' ');
      if (content === this.#content) return null;
      const { ca } = readAuthorities(trustFile, `${prefix}trustStore`, trustPassword);
      const isChanged = this.#pem !== null && ca !== this.#pem;
      const damage = isChanged ? truststoreDamage(ca, this.#settings) : null;
      if (damage === null) [this.#pem, this.#content] = [ca, content];
      return damage;
    } catch (error) {
      return (error as Error).message;
    }
  };
}

/** Returns an empty string if the file is unreadable; loading the store then reports the error. */
function contentOf(file: string): string {
  return orElse('', () => fs.readFileSync(file, 'base64'));
}
