/**
 * Defines the operation and result types of `multi` and `multiRead`. ClickHouse Keeper's operations
 * require the server setting `zabra.keeperExtensions`. Without that setting, the server rejects the
 * whole request.
 */

import type { Acl } from '@zabra/protocol';
import type { ChildKind, CreateMode, Data } from './client-options.ts';
import type { ZooKeeperError } from './errors.ts';
import type { Stat } from './public-records.ts';

interface NewZnode extends CreateMode {
  readonly path: string;
  readonly data?: Data | undefined;
  readonly acl?: readonly Acl[] | undefined;
}

export interface CreateOp extends NewZnode {
  readonly op: 'create';
}

/** Like create, but the result includes the Stat. */
export interface Create2Op extends NewZnode {
  readonly op: 'create2';
}

export interface DeleteOp {
  readonly op: 'delete';
  readonly path: string;
  readonly version?: number | undefined;
}

export interface SetDataOp {
  readonly op: 'setData';
  readonly path: string;
  readonly data: Data;
  readonly version?: number | undefined;
}

/** The transaction succeeds only if the znode exists and has this version. */
export interface CheckOp {
  readonly op: 'check';
  readonly path: string;
  readonly version?: number | undefined;
}

/**
 * The transaction succeeds only if the znode does not exist or, if `version` is given, has a
 * different version.
 */
export interface CheckNotExistsOp {
  readonly op: 'checkNotExists';
  readonly path: string;
  readonly version?: number | undefined;
}

/** Like create, but also succeeds if the znode already exists. */
export interface CreateIfNotExistsOp {
  readonly op: 'createIfNotExists';
  readonly path: string;
  readonly data?: Data | undefined;
  readonly acl?: readonly Acl[] | undefined;
  readonly ephemeral?: boolean | undefined;
}

/** Deletes the znode and its descendants, if it exists. */
export interface RemoveRecursiveOp {
  readonly op: 'removeRecursive';
  readonly path: string;
  /** Maximum number of znodes to delete. Default 100. */
  readonly nodesMax?: number | undefined;
}

export type KeeperWriteOp = CheckNotExistsOp | CreateIfNotExistsOp | RemoveRecursiveOp;

export type KeeperWriteResult =
  | { readonly op: 'checkNotExists' }
  | { readonly op: 'createIfNotExists'; readonly path: string }
  | { readonly op: 'removeRecursive' };

export type MultiOp = CreateOp | Create2Op | DeleteOp | SetDataOp | CheckOp | KeeperWriteOp;

export interface CreateResult {
  readonly op: 'create';
  readonly path: string;
  /** Available only for containers and TTL znodes. */
  readonly stat: Stat | null;
}

export interface Create2Result {
  readonly op: 'create2';
  readonly path: string;
  readonly stat: Stat;
}

export interface SetDataResult {
  readonly op: 'setData';
  readonly stat: Stat;
}

export type MultiResult =
  | CreateResult
  | Create2Result
  | SetDataResult
  | { readonly op: 'delete' }
  | { readonly op: 'check' }
  | KeeperWriteResult;

/** The result types that an operation of this kind can have. */
export type ResultOf<Op extends AnyOp, Result extends AnyOp> = Extract<
  Result,
  { readonly op: Op['op'] }
>;

interface AnyOp {
  readonly op: string;
}

/** The field names allowed in an operation of this kind. A Stat may supply its version. */
type NamesOf<Op extends AnyOp, Known extends AnyOp> =
  | (Known extends AnyOp ? ([Op['op'] & Known['op']] extends [never] ? never : keyof Known) : never)
  | keyof Stat;

type Misspelt<Op extends AnyOp, Known extends AnyOp> = Exclude<keyof Op, NamesOf<Op, Known>>;

/**
 * A helper type that makes a misspelled field in a list of operations a compile error. `multi` does
 * not make this check, because it allows operations to carry extra application fields. To enable
 * the check in your own generic function, declare its parameter as `Ops & Spelt<Ops, MultiOp>`.
 */
export type Spelt<Ops extends readonly AnyOp[], Known extends AnyOp> = [
  { [Index in keyof Ops]: Misspelt<Ops[Index], Known> }[number],
] extends [never]
  ? unknown
  : { readonly [Index in keyof Ops]: { readonly [Name in Misspelt<Ops[Index], Known>]: never } };

/** The result of each operation, by index. */
export type MultiResults<Ops extends readonly MultiOp[]> = {
  readonly [Index in keyof Ops]: ResultOf<Ops[Index], MultiResult>;
};

export interface ExistsOp {
  readonly op: 'exists';
  readonly path: string;
}

export interface ListOp {
  readonly op: 'getFilteredChildren' | 'getChildrenWithData';
  readonly path: string;
  /** Default `all`. */
  readonly kind?: ChildKind | undefined;
}

export type KeeperReadOp = ExistsOp | ListOp;

export interface Child {
  readonly name: string;
  /** Null when the znode has no data. */
  readonly data: Uint8Array | null;
  readonly stat: Stat;
}

export type KeeperReadResult =
  | { readonly op: 'exists'; readonly stat: Stat }
  | {
      readonly op: 'getFilteredChildren';
      readonly children: readonly string[];
      readonly stat: Stat;
    }
  | {
      readonly op: 'getChildrenWithData';
      readonly children: readonly Child[];
      readonly stat: Stat;
    };

export type ReadOp =
  { readonly op: 'getData' | 'getChildren'; readonly path: string } | KeeperReadOp;

export interface GetDataResult {
  readonly op: 'getData';
  /** Null when the znode has no data. */
  readonly data: Uint8Array | null;
  readonly stat: Stat;
}

export interface GetChildrenResult {
  readonly op: 'getChildren';
  /** Names, in no particular order. */
  readonly children: readonly string[];
}

/** The result of a read that failed with NONODE or NOAUTH. */
export interface ReadFailure {
  readonly op: 'error';
  readonly error: ZooKeeperError;
}

export type ReadResult = GetDataResult | GetChildrenResult | KeeperReadResult;

/** The result of each read, by index. */
export type ReadResults<Ops extends readonly ReadOp[]> = {
  readonly [Index in keyof Ops]: ResultOf<Ops[Index], ReadResult> | ReadFailure;
};
