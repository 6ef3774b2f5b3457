/**
 * Defines fixed limits and the defaults of configurable limits. Each constant states its unit and
 * the reason for its value. A limit that several modules use must be defined here, so that both
 * ends of a connection use the same value.
 */

/**
 * Default of `jute.maxbuffer`: the largest frame that a server accepts from a client, in bytes,
 * inclusive. It is one byte under 1 MiB, as in every ZooKeeper release since 3.4.
 */
export const JUTE_MAXBUFFER_DEFAULT = 0xfffff;

/** Minimum of `zookeeper.jute.maxbuffer.extrasize`. A decoder always allows this much slack. */
export const JUTE_MAXBUFFER_EXTRA_MIN = 1024;

/**
 * Default of `zookeeper.jute.maxbuffer.extrasize`, in bytes. It leaves room for the headers that a
 * server adds to a request, so that every accepted request can be proposed and logged.
 */
export const JUTE_MAXBUFFER_EXTRA_DEFAULT = JUTE_MAXBUFFER_DEFAULT;

/**
 * Default maximum length of a buffer or string in a jute decoder, in bytes. Above it, Java learners
 * close the connection and Java servers reject the log.
 */
export const JUTE_BYTES_MAX_DEFAULT = JUTE_MAXBUFFER_DEFAULT + JUTE_MAXBUFFER_EXTRA_DEFAULT;

/** Maximum election notification, in bytes without the length prefix. Java disconnects above it. */
export const NOTIFICATION_BYTES_MAX = 524288;

/** Longest address text in the INIT message of an election connection, bytes. */
export const INIT_ADDRESS_BYTES_MAX = 2048;

/**
 * Maximum number of identities in one REQUEST packet. Java has no such limit. A client has one
 * identity per scheme and credential, so a higher count indicates a desynchronized stream.
 */
export const AUTH_IDS_MAX = 65536;

/** Maximum authinfo of one packet, in bytes. It limits the memory that a learner can consume. */
export const AUTH_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Maximum number of identities per client connection, and maximum total length of their names. Java
 * has no such limits. They exist because each `auth` is compared with all earlier ones, and a
 * learner sends all identities with each write that it forwards.
 */
export const CONNECTION_IDENTITIES_MAX = 128;
export const CONNECTION_IDENTITY_CHARACTERS_MAX = 16 * 1024;

/** Length of a session password, bytes; the C client reads exactly this many. */
export const PASSWORD_BYTES = 16;

/** Encoded length of a Stat, bytes. */
export const STAT_BYTES = 68;

/** Encoded length of the persisted Stat of snapshots, bytes. */
export const STAT_PERSISTED_BYTES = 60;

/** Encoded length of a RequestHeader, bytes; a shorter frame closes the connection. */
export const REQUEST_HEADER_BYTES = 8;

/** Encoded length of a ReplyHeader, bytes. */
export const REPLY_HEADER_BYTES = 16;

/** Encoded length of a TxnHeader, bytes. */
export const TXN_HEADER_BYTES = 32;

/** Encoded length of the digest after a transaction, bytes. */
export const TXN_DIGEST_BYTES = 12;

/** Encoded length of a quorum packet with null data and null authinfo, bytes. */
export const QUORUM_PACKET_BYTES_MIN = 20;

/**
 * Path characters that one setWatches request may carry, so that it stays far below the frame
 * limit of any server (client-protocol.md 18).
 */
export const SET_WATCHES_CHARACTERS_MAX = 128 * 1024;
