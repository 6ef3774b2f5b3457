/**
 * Defines the layout of a znode record within its memory block. A ref is the address of a block
 * (`slabs`).
 *
 *   offset bytes
 *    0     68    Stat in wire order, big-endian, but with the stored cversion and ephemeralOwner
 *   68      4    parent           ref of the parent; a copy stores the ref of its original here
 *   72      4    firstChild       ref of the first child
 *   76      4    next             ref of the next sibling; the last sibling stores 0
 *   80      4    prev             ref of the previous sibling; the first sibling refers to the last
 *   84      4    aclId            int32
 *   88      2    pathBytes        path length, or LONG_PATH if the path is stored separately;
 *                                 the id of that storage (`extents`) then replaces the path
 *   90      2    block size in 16-byte units, and flags
 *   92      4    data             location of the data, unless the data follows the path
 *   96      4    contentCrc       CRC-32 of path and data; for retired records, see retention.ts
 *  100      4    epoch            see retention.ts
 *  104      4    older            ref of a copy that holds an older version of the znode, or 0
 *  108           path, then data
 *
 * All integers after the Stat are little-endian.
 */

/** Offsets in the record; the first ones are those of a Stat. */
export const CZXID = 0;
export const MZXID = 8;
export const CTIME = 16;
export const MTIME = 24;
export const VERSION = 32;
export const CVERSION = 36;
export const AVERSION = 40;
export const OWNER = 44;
export const DATA_LENGTH = 52;
export const CHILD_COUNT = 56;
export const PZXID = 60;
export const PARENT = 68;
export const FIRST_CHILD = 72;
export const NEXT = 76;
export const PREV = 80;
export const ACL_ID = 84;
export const PATH_BYTES = 88;
export const UNITS_AND_FLAGS = 90;
export const DATA = 92;
export const CONTENT_CRC = 96;
export const EPOCH = 100;
export const OLDER = 104;
export const HEADER_BYTES = 108;

export const UNITS_MASK = 0x3ff;
/** The znode has null data, which is not the same as empty data. */
export const FLAG_NULL_DATA = 0x400;
/** The znode is included in the tree digest. */
export const FLAG_DIGESTED = 0x800;
/** The znode is deleted; some reader still needs the record. */
export const FLAG_GHOST = 0x1000;

/** The longest path that is stored inside a record, in bytes. */
export const PATH_INLINE_BYTES_MAX = 1024;
export const LONG_PATH = 0xffff;
export const EXTENT_ID_BYTES = 4;

/** The longest data that is stored in a slab block, in bytes. */
export const BLOCK_DATA_BYTES_MAX = 4096;
