/**
 * Records the events of a simulation run as a running hash and, optionally, as lines of text. The
 * hash covers every event, so two runs can be compared without storing their events. It is not a
 * cryptographic hash.
 */

/** Below this size, creating a view costs more than it saves. */
const WORDWISE_BYTES_MIN = 128;

export interface TraceListener {
  onLine(atUs: number, where: string, what: string): void;
}

export class Trace {
  readonly #clock: { readonly nowUs: number };
  readonly #listener: TraceListener | null;
  #a = 0x2545f491;
  #b = 0x1b873593;

  constructor(clock: { readonly nowUs: number }, listener: TraceListener | null) {
    this.#clock = clock;
    this.#listener = listener;
  }

  /** Records an event name and up to three integers. */
  note(where: string, what: string, x = 0, y = 0, z = 0): void {
    this.#begin(where, what);
    this.#number(x);
    this.#number(y);
    this.#number(z);
    this.#listener?.onLine(this.#clock.nowUs, where, `${what} ${x} ${y} ${z}`);
  }

  /** Bytes that were sent, received or stored. */
  bytes(where: string, what: string, buffer: Uint8Array, start: number, end: number): void {
    this.#begin(where, what);
    let index = start;
    // Byte by byte, large values would take a tenth of the time of a scarcity run.
    if (end - start >= WORDWISE_BYTES_MIN) {
      const view = new DataView(buffer.buffer, buffer.byteOffset);
      for (; index + 4 <= end; index += 4) this.#mix(view.getInt32(index, true));
    }
    for (; index < end; index++) this.#mix(buffer[index] as number);
    this.#mix(end - start);
    this.#listener?.onLine(this.#clock.nowUs, where, `${what} ${end - start} bytes`);
  }

  /** Human-readable text. It is hashed too, because differences show up here first. */
  line(where: string, what: string): void {
    this.#begin(where, what);
    this.#listener?.onLine(this.#clock.nowUs, where, what);
  }

  /** The hash so far, as sixteen hex digits. */
  hash(): string {
    const a = finish(this.#a ^ this.#b);
    const b = finish(this.#b + this.#a);
    return (a >>> 0).toString(16).padStart(8, '0') + (b >>> 0).toString(16).padStart(8, '0');
  }

  #begin(where: string, what: string): void {
    this.#mix(this.#clock.nowUs | 0);
    this.#text(where);
    this.#text(what);
  }

  #number(value: number): void {
    this.#mix(value | 0);
    this.#mix(Math.floor(value / 0x100000000) | 0);
  }

  #text(text: string): void {
    for (let index = 0; index < text.length; index++) this.#mix(text.charCodeAt(index));
    this.#mix(text.length);
  }

  #mix(value: number): void {
    this.#a = Math.imul(this.#a ^ value, 0x85ebca6b);
    this.#a = (this.#a << 13) | (this.#a >>> 19);
    this.#b = Math.imul((this.#b + value) ^ this.#a, 0xc2b2ae35);
  }
}

function finish(word: number): number {
  let mixed = word | 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
