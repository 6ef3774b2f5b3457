/**
 * Provides the virtual znodes below /keeper. ClickHouse clients read them to learn which features
 * of ClickHouse Keeper the server supports. The features that involve writes are listed only if the
 * current leader supports them, which an Apache ZooKeeper leader does not.
 *
 * The virtual znodes exist only if the Keeper extensions are enabled, and are not stored in the
 * tree or the log. If a real znode has the same path, reads return the virtual znode, but writes
 * change the real znode.
 */

import {
  EMPTY_BYTES,
  encodeKeeperFeatures,
  KEEPER_API_VERSION_PATH,
  KEEPER_AVAILABILITY_ZONE_PATH,
  KEEPER_FEATURE_FLAGS_PATH,
  KEEPER_PATH,
  type KeeperFeatureName,
  utf8Encode,
} from '@zabra/protocol';

export interface KeeperOptions {
  /** Data of /keeper/availability_zone, which does not exist when this is empty. */
  readonly availabilityZone: string;
}

export interface KeeperNode {
  readonly data: Uint8Array;
  readonly children: readonly string[];
}

const READ_FEATURES: readonly KeeperFeatureName[] = [
  'FILTERED_LIST',
  'MULTI_READ',
  'MULTI_WATCHES',
  'LIST_WITH_STAT_AND_DATA',
];
const WRITE_FEATURES: readonly KeeperFeatureName[] = [
  'CHECK_NOT_EXISTS',
  'CREATE_IF_NOT_EXISTS',
  'REMOVE_RECURSIVE',
];

/** For clients that predate feature flags: the API level up to multiRead, or to removeRecursive. */
const API_VERSION_READS = '2';
const API_VERSION_WRITES = '4';

const PREFIX = utf8Encode(KEEPER_PATH);
const SLASH = 0x2f;
const NO_CHILDREN: readonly string[] = [];

export class KeeperNodes {
  readonly #availabilityZone: string;
  #nodes: ReadonlyMap<string, KeeperNode>;
  #takesWrites = false;

  constructor({ availabilityZone }: KeeperOptions) {
    this.#availabilityZone = availabilityZone;
    this.#nodes = this.#build();
  }

  /** Whether the current leader supports Keeper's writes. */
  get takesWrites(): boolean {
    return this.#takesWrites;
  }

  set takesWrites(takesWrites: boolean) {
    this.#takesWrites = takesWrites;
    this.#nodes = this.#build();
  }

  find(path: string): KeeperNode | undefined {
    return this.#nodes.get(path);
  }

  /** A fast check that rules out most paths. */
  mayHold(buffer: Uint8Array, start: number, end: number): boolean {
    const length = end - start;
    if (length < PREFIX.length) return false;
    for (let index = 0; index < PREFIX.length; index++) {
      if (buffer[start + index] !== PREFIX[index]) return false;
    }
    return length === PREFIX.length || buffer[start + PREFIX.length] === SLASH;
  }

  #build(): ReadonlyMap<string, KeeperNode> {
    const takesWrites = this.#takesWrites;
    const features = takesWrites ? [...READ_FEATURES, ...WRITE_FEATURES] : READ_FEATURES;
    const version = takesWrites ? API_VERSION_WRITES : API_VERSION_READS;
    const leaves: (readonly [path: string, data: Uint8Array])[] = [
      [KEEPER_API_VERSION_PATH, utf8Encode(version)],
      [KEEPER_FEATURE_FLAGS_PATH, encodeKeeperFeatures(features)],
    ];
    if (this.#availabilityZone !== '') {
      leaves.push([KEEPER_AVAILABILITY_ZONE_PATH, utf8Encode(this.#availabilityZone)]);
    }
    const names = leaves.map(([path]) => path.slice(KEEPER_PATH.length + 1));
    return new Map<string, KeeperNode>([
      [KEEPER_PATH, { data: EMPTY_BYTES, children: names }],
      ...leaves.map(([path, data]) => [path, { data, children: NO_CHILDREN }] as const),
    ]);
  }
}
