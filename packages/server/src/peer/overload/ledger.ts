/**
 * The ledger: every byte that outlives a turn is charged to an account, and a client's bytes also
 * to its connection (ADR 49). Code asks the ledger before it allocates.
 *
 * The ledger reads sizes from their owners instead of counting allocations, so no path can leak a
 * charge. `measure` reads the data and the watches, and `settle` reads one connection.
 */

import { aclBytesOf, type Database } from '../../ops/context/database.ts';
import { closingBytesOf } from '../../ops/demand.ts';
import * as Tuning from '../../ops/base/tuning.ts';
import { type Caps, capsOf, type MemoryLimit } from './budget.ts';
import { type Holder, kernelBytesOf } from './holder.ts';
import { Level, levelOf, mibText } from './pressure.ts';

const { LIGHT_BYTES, STALLED_MS, TLS_GROWTH_BYTES, WAIT_PART } = Tuning;
const NO_LIMIT: MemoryLimit = { limitBytes: Number.MAX_SAFE_INTEGER, source: '' };

function fixedBytesOf({ isSecure }: Holder): number {
  return isSecure ? Tuning.TLS_BYTES : Tuning.CONNECTION_BYTES;
}

export class Ledger {
  limit = NO_LIMIT;
  caps: Caps;
  level: number = Level.AMPLE;
  /** How much the data may grow; negative while the reserve is in use. */
  roomBytes = Number.POSITIVE_INFINITY;
  dataBytes = 0;
  /** Set by the owner before `measure`. */
  pendingBytes = 0;
  operationBytes = 0;
  watchBytes = 0;
  connectionBytes = 0;
  inputBytes = 0;
  movingInputBytes = 0;
  movingOutputBytes = 0;
  nowMs = 0;
  /** The connections with input or output charges, and some that had them in this turn. */
  readonly holders: Holder[] = [];
  readonly #database: Database;
  readonly #messageBytes: number;
  /** The number of connections that are sending each shared child list. */
  readonly #lists = new Map<Uint8Array, number>();
  #listBytes = 0;
  #longestListBytes = 0;
  #ownOutputBytes = 0;
  #enlargedBytes = 0;
  #aclRatio = 0;

  constructor(database: Database, messageBytes: number) {
    this.#database = database;
    this.#messageBytes = messageBytes;
    this.caps = capsOf(NO_LIMIT, { dataBytes: 0, operationBytes: 0, clientBytes: 0, messageBytes });
  }

  get hasLimit(): boolean {
    return this.limit !== NO_LIMIT;
  }

  get clientBytes(): number {
    return this.connectionBytes + this.watchBytes;
  }

  /** The part of the capacity that data and clients use. */
  get storedBytes(): number {
    const { capacityBytes, unusedBytes, clientFloorBytes } = this.caps;
    return capacityBytes - unusedBytes + Math.max(0, this.clientBytes - clientFloorBytes);
  }

  /** One child list is charged to the operation account instead. */
  get outputBytes(): number {
    const listBytes = Math.max(0, this.#listBytes - this.#longestListBytes);
    return this.#ownOutputBytes + listBytes + this.#database.events.backlogBytes;
  }

  /** Whether large requests must wait for the requests in progress. */
  get isInputShort(): boolean {
    return this.movingInputBytes > this.caps.bufferBytes * WAIT_PART;
  }

  /** Whether large replies must wait for the output that clients are reading. */
  get isOutputShort(): boolean {
    return this.movingOutputBytes > this.caps.bufferBytes * WAIT_PART;
  }

  /** By how much a new reply or list of this size would exceed the cap of the output. */
  outputExcessWith(bytes: number, isList: boolean): number {
    const unusedBytes = isList ? Math.max(0, this.#longestListBytes - this.#listBytes) : 0;
    return this.outputBytes + bytes - unusedBytes - this.caps.bufferBytes;
  }

  /** The level of the clients' account after it has grown by `bytes`. */
  clientLevelWith(bytes: number): number {
    const { clientBytes, clientFloorBytes } = this.caps;
    const leftBytes = clientBytes - this.clientBytes - bytes;
    if (leftBytes < 0) return Level.SPENT;
    if (leftBytes < clientFloorBytes * Tuning.CLIENTS_FULL_PART) return Level.FULL;
    return leftBytes < clientFloorBytes * Tuning.CLIENTS_LOW_PART ? Level.LOW : Level.AMPLE;
  }

  /** The part of a connection's charge to the clients' account that makes it a heavy client. */
  surplusOf({ watcherId, charge }: Holder): number {
    const bytes = this.#database.watches.bytesOf(watcherId);
    const ofWatches = bytes > Tuning.LIGHT_WATCH_BYTES ? bytes : 0;
    return ofWatches + (charge.isEnlarged ? TLS_GROWTH_BYTES : 0);
  }

  open(holder: Holder): void {
    this.connectionBytes += fixedBytesOf(holder);
  }

  close(holder: Holder): void {
    const growthBytes = holder.charge.isEnlarged ? TLS_GROWTH_BYTES : 0;
    this.connectionBytes -= fixedBytesOf(holder) + growthBytes;
    this.#enlargedBytes -= growthBytes;
    this.settle(holder);
  }

  /** Call when a connection has received this much at once. */
  onInput({ isSecure, charge, queuedBytes, heldBytes }: Holder, bytes: number): void {
    if (!isSecure || charge.isEnlarged) return;
    if (bytes + heldBytes + queuedBytes < Tuning.TLS_LARGE_INPUT_BYTES) return;
    charge.isEnlarged = true;
    this.connectionBytes += TLS_GROWTH_BYTES;
    this.#enlargedBytes += TLS_GROWTH_BYTES;
  }

  /** Charges a large request in advance, unless it must wait. A long wait earns it more room. */
  grant(holder: Holder, bytes: number): boolean {
    const { charge } = holder;
    charge.askedMs ||= this.nowMs;
    const isStarved = this.nowMs - charge.askedMs >= Tuning.STARVED_MS;
    const part = isStarved ? Tuning.STARVED_WAIT_PART : WAIT_PART;
    if (this.movingInputBytes > this.caps.bufferBytes * part) return false;
    charge.askedMs = 0;
    charge.grantedBytes = bytes;
    charge.grewMs = this.nowMs;
    this.settle(holder);
    return true;
  }

  /** Updates the charges for a connection's input and output. */
  settle(holder: Holder): void {
    const { charge, queuedBytes, destroy } = holder;
    const isNear = this.limit.isNear === true;
    const heldBytes = holder.heldBytes + (isNear ? holder.kernelInputBytes : 0);
    const input = destroy ? 0 : queuedBytes + Math.max(heldBytes, charge.grantedBytes);
    const unsent = destroy ? 0 : holder.outputBytes;
    const output = destroy ? 0 : unsent + (isNear ? holder.kernelOutputBytes : 0);
    if (holder.lastList !== null && unsent < holder.lastList.length) holder.lastList = null;
    if (!charge.isListed) {
      if (input <= LIGHT_BYTES && output <= LIGHT_BYTES && kernelBytesOf(holder) === 0) return;
      charge.isListed = true;
      charge.totalBytes = 0;
      this.holders.push(holder);
    }
    // Independent of `isNear`, so that stalled clients are known when their queues are charged.
    const ownBytes = queuedBytes + Math.max(holder.heldBytes, charge.grantedBytes) + unsent;
    const totalBytes = destroy ? 0 : ownBytes + kernelBytesOf(holder);
    if (totalBytes > charge.totalBytes + LIGHT_BYTES) charge.grewMs = this.nowMs;
    charge.totalBytes = totalBytes;
    if (charge.list !== holder.lastList) this.#replaceList(holder);
    const isMoving = this.nowMs - charge.grewMs < STALLED_MS;
    const inputBytes = input > LIGHT_BYTES ? input : 0;
    const outputBytes = output > LIGHT_BYTES ? output - (charge.list?.length ?? 0) : 0;
    const movingInputBytes = Math.min(
      inputBytes,
      queuedBytes + (isMoving ? charge.grantedBytes : 0),
    );
    const movingOutputBytes = isMoving ? outputBytes : 0;
    this.inputBytes += inputBytes - charge.inputBytes;
    this.#ownOutputBytes += outputBytes - charge.outputBytes;
    this.movingInputBytes += movingInputBytes - charge.movingInputBytes;
    this.movingOutputBytes += movingOutputBytes - charge.movingOutputBytes;
    charge.inputBytes = inputBytes;
    charge.outputBytes = outputBytes;
    charge.movingInputBytes = movingInputBytes;
    charge.movingOutputBytes = movingOutputBytes;
  }

  /** The driver does not report what it has sent, so each turn begins with this call. */
  settleAll(): void {
    const { holders } = this;
    if (holders.length === 0) return;
    let listedCount = 0;
    for (const holder of holders) {
      this.settle(holder);
      const { charge } = holder;
      charge.isListed = charge.inputBytes + charge.outputBytes > 0 || charge.list !== null;
      charge.isListed ||= kernelBytesOf(holder) > 0;
      if (charge.isListed) holders[listedCount++] = holder;
    }
    holders.length = listedCount;
  }

  #replaceList({ charge, lastList }: Holder): void {
    if (charge.list !== null) this.#countList(charge.list, -1);
    if (lastList !== null) this.#countList(lastList, 1);
    charge.list = lastList;
  }

  #countList(list: Uint8Array, change: number): void {
    const before = this.#lists.get(list) ?? 0;
    if (before + change === 0) this.#lists.delete(list);
    else this.#lists.set(list, before + change);
    if (before === 0 || before + change === 0) this.#listBytes += change * list.length;
  }

  /** Reads the data and the watches, and derives the caps and the level from them. */
  measure(): void {
    const { tree, watches, dataBytes } = this.#database;
    this.dataBytes = dataBytes;
    this.watchBytes = watches.bytes;
    // Clients must list children to delete them, and sessions must be able to end.
    this.#longestListBytes = tree.nodes.large.longestListBytes;
    this.operationBytes = this.#longestListBytes + closingBytesOf(this.#database);
    const { operationBytes, clientBytes, pendingBytes } = this;
    const messageBytes = this.#messageBytes;
    this.caps = capsOf(this.limit, {
      dataBytes,
      operationBytes,
      clientBytes,
      pendingBytes,
      messageBytes,
    });
    if (!this.hasLimit) return;
    const { capacityBytes, unusedBytes, reserveBytes, clientFloorBytes } = this.caps;
    const { heapBytes = Number.POSITIVE_INFINITY } = this.limit;
    this.#aclRatio = aclBytesOf(tree) / (heapBytes * Tuning.ACL_HEAP_PART);
    const ownBytes = Math.min(unusedBytes, capacityBytes * (1 - this.#aclRatio));
    // Clients can stop the growth of data, but cannot use up its reserve.
    const roomBeside = (bytes: number): number =>
      Math.min(ownBytes, Math.max(0, unusedBytes - Math.max(0, bytes - clientFloorBytes)));
    this.roomBytes = roomBeside(this.#lastingClientBytes);
    const spareBytes = roomBeside(clientBytes) - capacityBytes * Tuning.LOW_PART;
    const marginBytes = capacityBytes * Tuning.MARGIN_PART;
    this.level = levelOf(this.level, this.roomBytes, spareBytes, marginBytes);
    this.level = this.roomBytes <= -reserveBytes ? Level.SPENT : this.levelAfter(0);
  }

  /** The room that the operation account may take from the data with `count` more znodes. */
  operationGrowthWith(count: number): number {
    const bytes = this.#longestListBytes + closingBytesOf(this.#database, count);
    return Math.max(0, bytes - this.caps.operationBytes);
  }

  /** The level once the data has grown by `bytes`. An estimate never refuses locks. */
  levelAfter(bytes: number): number {
    const isScarce =
      this.roomBytes - bytes <= -this.caps.reserveBytes * Tuning.LASTING_RESERVE_PART;
    return isScarce ? Math.max(this.level, Level.SCARCE) : this.level;
  }

  /** What clients keep when the data grows. The evictor may take the rest. */
  get #lastingClientBytes(): number {
    const shareBytes = Math.min(this.watchBytes, this.caps.capacityBytes * Tuning.WATCHES_PART);
    const { watches } = this.#database;
    const lightBytes =
      shareBytes < this.watchBytes ? watches.bytesOfWatchersUpTo(Tuning.LIGHT_WATCH_BYTES) : 0;
    return this.connectionBytes - this.#enlargedBytes + Math.max(shareBytes, lightBytes);
  }

  /** Describes the usage and the operator's remedies. */
  describe(): string {
    const { capacityBytes } = this.caps;
    if (this.#aclRatio * capacityBytes > this.dataBytes + this.watchBytes) {
      const acls = `distinct ACLs use ${Math.round(this.#aclRatio * 100)}% of their heap budget`;
      return `${acls}. Use fewer different ACLs, or raise --max-old-space-size in NODE_OPTIONS`;
    }
    const { limitBytes, source } = this.limit;
    const data = `data uses ${mibText(this.dataBytes)} of ${mibText(capacityBytes)}`;
    const watches = `watches use ${mibText(this.watchBytes)}`;
    const clients = `${watches} and connections ${mibText(this.connectionBytes)}`;
    const limit = `The limit is ${mibText(limitBytes)} (${source})`;
    const remedy =
      'Delete znodes, stop clients with many watches or connections, or raise the limit';
    return `${data}, ${clients}. ${limit}. ${remedy}`;
  }
}
