/**
 * A map for string keys that clients choose, such as paths, which can be very long.
 *
 * V8 hashes a string of more than 16,383 characters by its length alone. In a plain `Map`, a lookup
 * would therefore compare the key with every other key of the same length. This map groups long
 * keys by a hash of their content.
 */

const NATIVE_HASH_LENGTH_MAX = 16_383;
const MULTIPLIER = 0x9e3779b1 | 0;

export class StringMap<Value> {
  readonly #short = new Map<string, Value>();
  /** Buckets by hash. No bucket is empty. */
  readonly #long = new Map<number, Map<string, Value>>();
  #longCount = 0;

  get size(): number {
    return this.#short.size + this.#longCount;
  }

  get(key: string): Value | undefined {
    return this.#bucketOf(key)?.get(key);
  }

  has(key: string): boolean {
    return this.#bucketOf(key)?.has(key) === true;
  }

  set(key: string, value: Value): void {
    if (key.length <= NATIVE_HASH_LENGTH_MAX) {
      this.#short.set(key, value);
      return;
    }
    const hash = hashOf(key);
    const bucket = this.#long.get(hash) ?? new Map<string, Value>();
    if (!bucket.has(key)) this.#longCount++;
    this.#long.set(hash, bucket.set(key, value));
  }

  delete(key: string): boolean {
    if (key.length <= NATIVE_HASH_LENGTH_MAX) return this.#short.delete(key);
    const hash = hashOf(key);
    const bucket = this.#long.get(hash);
    if (bucket?.delete(key) !== true) return false;
    this.#longCount--;
    if (bucket.size === 0) this.#long.delete(hash);
    return true;
  }

  clear(): void {
    this.#short.clear();
    this.#long.clear();
    this.#longCount = 0;
  }

  /** Yields the values in a deterministic order. */
  *values(): Generator<Value> {
    yield* this.#short.values();
    for (const bucket of this.#long.values()) yield* bucket.values();
  }

  #bucketOf(key: string): Map<string, Value> | undefined {
    return key.length <= NATIVE_HASH_LENGTH_MAX ? this.#short : this.#long.get(hashOf(key));
  }
}

export function hashOf(key: string): number {
  let hash = 0;
  for (let index = 0; index < key.length; index += 2) {
    const next = index + 1 < key.length ? key.charCodeAt(index + 1) : 0;
    hash = Math.imul(hash ^ key.charCodeAt(index) ^ (next << 16), MULTIPLIER);
    hash ^= hash >>> 15;
  }
  return hash;
}
