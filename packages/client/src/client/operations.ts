/**
 * What stands in the lists of `multi` and `multiRead`, as plain objects, and what comes of each.
 * What ClickHouse Keeper added a server takes where its `zabra.keeperExtensions` is on; any other
 * refuses the whole.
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

/** As create, and the result has the Stat. */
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

/** The transaction goes through only while the znode exists and has that version. */
export interface CheckOp {
  readonly op: 'check';
  readonly path: string;
  readonly version?: number | undefined;
}

/** The transaction goes through only while there is no znode, or none of that version. */
export interface CheckNotExistsOp {
  readonly op: 'checkNotExists';
  readonly path: string;
  readonly version?: number | undefined;
}

/** As create, and content with a znode that is there already. */
export interface CreateIfNotExistsOp {
  readonly op: 'createIfNotExists';
  readonly path: string;
  readonly data?: Data | undefined;
  readonly acl?: readonly Acl[] | undefined;
  readonly ephemeral?: boolean | undefined;
}

/** Deletes the znode and all below it, if there is one. */
export interface RemoveRecursiveOp {
  readonly op: 'removeRecursive';
  readonly path: string;
  /** Most znodes that may go. Default 100. */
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
  /** Known for containers and znodes with a time to live alone. */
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

/** Those of the results that an operation of that kind can have. */
export type ResultOf<Op extends AnyOp, Result extends AnyOp> = Extract<
  Result,
  { readonly op: Op['op'] }
>;

interface AnyOp {
  readonly op: string;
}

/** The names that an operation of that kind may have; a Stat may stand for its version. */
type NamesOf<Op extends AnyOp, Known extends AnyOp> =
  | (Known extends AnyOp ? ([Op['op'] & Known['op']] extends [never] ? never : keyof Known) : never)
  | keyof Stat;

type Misspelt<Op extends AnyOp, Known extends AnyOp> = Exclude<keyof Op, NamesOf<Op, Known>>;

/**
 * Lets no name pass that an operation does not have. The compiler looks for misspelt ones by itself
 * only where a type is not inferred. `multi` itself allows fields of the application; a program
 * that wants this check declares its operations as `Ops & Spelt<Ops, MultiOp>`.
 */
export type Spelt<Ops extends readonly AnyOp[], Known extends AnyOp> = [
  { [Index in keyof Ops]: Misspelt<Ops[Index], Known> }[number],
] extends [never]
  ? unknown
  : { readonly [Index in keyof Ops]: { readonly [Name in Misspelt<Ops[Index], Known>]: never } };

/** The result of each operation, by its place. */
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
  | { readonly op: 'getData' | 'getChildren'; readonly path: string }
  | KeeperReadOp;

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

/** Of a read that failed, with NONODE or NOAUTH. */
export interface ReadFailure {
  readonly op: 'error';
  readonly error: ZooKeeperError;
}

export type ReadResult = GetDataResult | GetChildrenResult | KeeperReadResult;

/** The result of each read, by its place. */
export type ReadResults<Ops extends readonly ReadOp[]> = {
  readonly [Index in keyof Ops]: ResultOf<Ops[Index], ReadResult> | ReadFailure;
};
