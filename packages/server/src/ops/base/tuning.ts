/**
 * The tuning constants of memory and overload control, each with its reason (ADR 49). A constant
 * serves one policy, so that it can be changed alone. One that a single file uses may stand there.
 */

const KIB = 1024;
const MIB = 1024 * KIB;

// The memory budget; see `peer/overload/budget.ts`.

/** A small server sets aside this much, plus a part of its limit, for everything except data. */
export const OVERHEAD_SMALL_BYTES = 96 * MIB;
/** Buffers and garbage grow with the limit. These five values define the documented capacity. */
export const OVERHEAD_SMALL_PART = 1 / 5;
/**
 * A large server sets aside this much instead, plus a smaller part: its needs have stopped growing.
 */
export const OVERHEAD_LARGE_BYTES = 768 * MIB;
/** Covers the fragmentation of a large tree. */
export const OVERHEAD_LARGE_PART = 1 / 20;
/** A server below the documented minimum limit still stores something. */
export const CAPACITY_PART_MIN = 1 / 4;
/** Of the overhead, for connections and watches: 2,000 connections at the minimum limit. */
export const CLIENTS_PART = 0.2;
/** Of the overhead, for locks and sessions on a full server. */
export const RESERVE_PART = 0.1;
/** Of the overhead, for the longest child list and for closing the largest session. */
export const OPERATION_PART = 0.05;
/** Of the overhead, for each buffer account: a dozen large messages at the minimum limit. */
export const BUFFER_PART = 0.09;
/** Queued requests and events are on the JavaScript heap, which has a limit of its own. */
export const BUFFER_BYTES_MAX = 1024 * MIB;
/** Large requests wait once this part of an account is in use. The rest absorbs bursts. */
export const WAIT_PART = 1 / 3;
/** A large request that has waited for `STARVED_MS` goes ahead up to this part. */
export const STARVED_WAIT_PART = 2 / 3;
/** Watches keep this part of the capacity against growing data, so that a leak cannot take all. */
export const WATCHES_PART = 1 / 3;
/** ACLs are on the JavaScript heap, which is much smaller than the limit. They may use half. */
export const ACL_HEAP_PART = 1 / 2;
/** With less of the capacity left, memory is low. That leaves an operator time to react. */
export const LOW_PART = 1 / 5;
/** A smaller change of memory is noise, and does not end a level. */
export const MARGIN_PART = 1 / 64;
/** A compaction is worthwhile if it can free this part of the capacity. */
export const COMPACTION_GAIN_PART = 1 / 64;
/** With less of its floor left, the clients' account is low, and only light clients get watches. */
export const CLIENTS_LOW_PART = 1 / 2;
/** With less of its floor left, the rest is for addresses that have few connections. */
export const CLIENTS_FULL_PART = 1 / 8;
/** Containers, ACLs and sessions may use this part of the reserve. The rest is for ephemerals. */
export const LASTING_RESERVE_PART = 1 / 2;
/** Writes in flight may exceed the room for data by this part of the reserve. */
export const OVERSHOOT_RESERVE_PART = 1 / 4;
/** Reads that cannot wait may fill this part of the output account. */
export const URGENT_OUTPUT_PART = 1 / 2;

// Measured sizes.

/** An idle connection, including the kernel's part. */
export const CONNECTION_BYTES = 10 * KIB;
/** The kernel's part, which counts towards a control group's limit. */
export const SOCKET_BYTES = 4 * KIB;
/** A TLS connection that transfers small messages. */
export const TLS_BYTES = 80 * KIB;
/** What Node adds to a TLS connection for large input, and keeps until it closes. */
export const TLS_GROWTH_BYTES = 130 * KIB;
/** An I/O thread under load: its runtime, heap and rings, without its connections. */
export const IO_THREAD_BYTES = 20 * MIB;
/** A record on the heap: a session, a queued request or event, or a znode with a pending change. */
export const OBJECT_BYTES = 400;
/** A znode without its path and data. It also bounds a watch. */
export const ZNODE_BYTES = 160;
/** An ACL entry on the heap, without its text. */
export const ACL_ENTRY_BYTES = 200;
/** An entry of an ACL that a queued event refers to, without its text. */
export const EVENT_ACL_ENTRY_BYTES = 100;
/** A log entry without the request that it records: its header, checksum and digest. */
export const LOG_ENTRY_BYTES = 100;
/** Node enlarges the buffers of a TLS connection that has this much input at once. */
export const TLS_LARGE_INPUT_BYTES = 16 * KIB;
/** The blocks of a slab are up to a quarter larger than their content. */
export const BLOCK_FACTOR = 1.25;
/** One read from a socket. It arrives before the server can pause the socket. */
export const READ_BYTES = 64 * KIB;

// Which clients and requests are light.

/** A write of this size is small: it holds a lock's path and owner, but no application data. */
export const SMALL_BYTES = 2 * KIB;
/** A small write has at most this many new ACL entries, because they cost more than their bytes. */
export const SMALL_ACL_ENTRIES = 16;
/** A session with this many ephemerals may be what is filling the server, so it gets no reserve. */
export const RESERVE_EPHEMERALS = 1000;
/** Input or output up to this size is part of a connection's fixed charge: two small writes. */
export const LIGHT_BYTES = 4 * KIB;
/** A read of this size takes about as long as its system calls, so it may overtake larger ones. */
export const LIGHT_READ_BYTES = 16 * KIB;
/** The watches of a light client: several hundred, which is enough for any recipe. */
export const LIGHT_WATCH_BYTES = 128 * KIB;
/** An address may open this many connections when memory is short: enough for an operator. */
export const FEW_CONNECTIONS = 4;
/** The evictor multiplies the charge of a stalled client by this, to spare prompt readers. */
export const STALLED_BLAME_FACTOR = 4;
/** Likewise for the client whose input has just exceeded the cap. */
export const SENDER_BLAME_FACTOR = 2;

// Periods.

/** Between measurements of memory and disk. A measurement visits every watcher. */
export const MEASURE_MS = 100;
/** Under load, measure again once writes may have used this part of the room that was left. */
export const MEASURE_PART = 1 / 8;
/** No number of writes or watches below this size is worth a measurement of its own. */
export const MEASURE_BYTES_MIN = 16 * KIB;
/** A client whose charge has not grown for this long has stalled, and nobody waits for it. */
export const STALLED_MS = 1000;
/** A client that has stalled for this long, even on a slow link, makes way for a large reply. */
export const ABANDONED_MS = 10_000;
/** A large request that has waited this long gets more of the input account. */
export const STARVED_MS = 1000;
/** Between compactions while memory is low, so that they take little of the CPU. */
export const COMPACTION_PAUSE_MS = 1000;
/** A full server grants each address one session in this period. */
export const RATION_MS = 1000;
/** Between warnings about refused sessions. */
export const SESSION_WARNING_MS = 10_000;
/** Between warnings that a learner waits for disk space. */
export const STALL_WARNING_MS = 60_000;
/** Between warnings about refused watches. */
export const WATCH_WARNING_MS = 60_000;
/** A client that could not restore its watches, and stays away this long, has gone elsewhere. */
export const UNRESTORED_FORGET_MS = 60_000;

// The scheduler. One unit of work is the time to handle one byte.

/** The work that a connection may cause in a turn without waiting: about a millisecond. */
export const SHARE_WORK = 256 * KIB;
/** Beyond this work in a turn, every connection waits, so that many shares cannot add up. */
export const TURN_WORK = 16 * MIB;
/** A second or two. A connection that forces more work into one turn is closed. */
export const FATAL_WORK = 512 * MIB;
/** The work of a request beyond its bytes, and of visiting a znode or an ACL entry. */
export const ENTRY_WORK = 128;
/** A connection with more unsent output is not served. This much keeps a fast link busy. */
export const UNREAD_BYTES = MIB;
/** How long connections over their share yield the CPU to a small write, which takes some turns. */
export const YIELD_MS = 4;
/** A connection whose queued reads will cause this much work is not read. */
export const QUEUED_WORK = MIB;
/** The estimate for a request that scans the tree, which must not count as a light read. */
export const SCAN_WORK = 32 * KIB;
/** A connection still counts as pipelining for this long afterwards. */
export const PIPELINED_MS = 1000;
/** The write window stays in force for this long after the last write of a light client. */
export const WINDOW_HOLD_MS = 1000;
/** The commit rate is measured over this period. */
export const WINDOW_PERIOD_MS = 100;
/** Pipelined writes may always delay the others by this much. */
export const QUEUE_MS_MIN = 8;
/** A connection with this many unanswered requests is pipelining. */
export const PIPELINE_LENGTH = 32;
/** This many writes in flight keep disks and links busy, and cause no noticeable queue. */
export const WINDOW_MIN = 128;
/** Pipelined writes may delay the others by this many times the lowest commit latency. */
export const ROUND_TRIPS = 3;
/** Events that a turn delivers at once, and in the background: about 0.2 ms. */
export const TURN_EVENTS = 256;
/** A round of deliveries gets twice as much of each turn after each such period. */
export const ROUND_DOUBLING_MS = 1000;
/** Delivering an event takes as long as finding this many watches, at about 25 ns each. */
export const EVENT_LOOKUPS = 16;
/** The socket write to a notified client takes as long as finding this many watches. */
export const WRITE_LOOKUPS = 300;

// The disk; `peer/overload/disk-policy.ts` has its thresholds.

/** Requests that only use up a full disk, such as sessions, may take this part of its reserve. */
export const ALLOWANCE_PART = 1 / 32;

// The process; see `daemon/memory-watch.ts`. Parts are of the memory limit.

/** Between samples of the resident size. A sample takes some tens of microseconds. */
export const SAMPLE_MS = 25;
/** Below this size, samples are rarer. */
export const CALM_PART = 1 / 2;
/** Between samples of a process that is far from its limit. */
export const CALM_SAMPLE_MS = 250;
/** Likewise if the server is idle. After a sleep, a sample costs a fifth of the whole turn. */
export const IDLE_SAMPLE_MS = 2000;
/** A sample is also due once the server has moved this much data. */
export const SAMPLE_THROUGHPUT_PART = 1 / 64;
/** Between readings of the limit, which an operator can change in a running container. */
export const LIMIT_READ_MS = 5000;
/** Growth by this much justifies a collection soon after the last. */
export const COLLECT_STEP_PART = 1 / 32;
/** The shortest pause between collections that are not urgent. */
export const COLLECT_PAUSE_MS = 1000;
/** The capacity is lowered again only when the process has grown by this much. */
export const CEILING_STEP_PART = 1 / 256;
/** The capacity is restored once the process is this far below `CEILING_PART`. */
export const CEILING_RELEASE_PART = 1 / 32;
/** Above this size, garbage is collected early, because V8 does not know the limit. */
export const COLLECT_PART = 0.75;
/** Above this size, the capacity is lowered. The rest covers the reserve and one turn. */
export const CEILING_PART = 0.9;
/** Collections that are not urgent take at most this part of the time. */
export const COLLECT_TIME_PART = 1 / 10;
/** Free memory is checked after large input from this many TLS sockets: about 4 MiB. */
export const TLS_SENDERS = 32;
