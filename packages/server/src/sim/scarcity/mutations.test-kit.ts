/** Deliberate bugs that the scarcity simulation must detect, at least one for each guarantee. */

import type { Mutation } from '../mutations.test-kit.ts';

const SEEDS = { seeds: 400, hasScarcity: true } as const;
const MEMORY = /^A process stays within its memory limit/;
const PAYS = /^A light client keeps its connection/;
const RECOVERS = /^A full server recovers by deletion/;

export const SCARCITY_MUTATIONS: readonly Mutation[] = [
  {
    rule: 'A full server refuses writes that add data',
    file: 'peer/overload/write-gate.js',
    find: 'return this.refusals !== 0 || this.#orderedCost > this.#costMax;',
    replace: 'return false;',
    property: /^A process stays within|^A server never runs out of disk/,
    firstSeed: 6,
    ...SEEDS,
  },
  {
    rule: 'Clients that do not read their replies are evicted',
    file: 'peer/overload/evictor.js',
    find: 'if (ledger.outputBytes > caps.bufferBytes) {',
    replace: 'if (false) {',
    property: MEMORY,
    firstSeed: 59,
    ...SEEDS,
  },
  {
    rule: 'Connections are refused when their account is full',
    file: 'peer/clients/client-connections.js',
    find: 'overload.connectionsAllowed(remoteHost)',
    replace: 'Infinity',
    property: MEMORY,
    firstSeed: 4,
    ...SEEDS,
  },
  {
    rule: 'The evictor spares light clients',
    file: 'peer/overload/evictor.js',
    find: 'const bytesOf = (one) => ledger.surplusOf(one);',
    replace: 'const bytesOf = () => 10_000;',
    property: PAYS,
    firstSeed: 10,
    ...SEEDS,
  },
  {
    rule: 'A burst of writes leaves no healthy voter behind',
    file: 'zab/leader/pacing.js',
    find: 'if (isDue && ackedZxid < zxid && now < untilMs)',
    replace: 'if (false)',
    property: PAYS,
    firstSeed: 42,
    ...SEEDS,
  },
  {
    rule: 'A server whose memory is full accepts deletes',
    file: 'peer/overload/pressure.js',
    find: 'deletion: { demand: Demand.DELETION,',
    replace: 'deletion: { demand: Demand.DELETION, memory: Level.FULL,',
    property: RECOVERS,
    ...SEEDS,
  },
  {
    rule: "Containers leave half of the memory's reserve to locks",
    file: 'peer/overload/pressure.js',
    find: 'container: { demand: Demand.LASTING, memory: Level.SCARCE,',
    replace: 'container: { demand: Demand.LASTING,',
    property: RECOVERS,
    firstSeed: 10,
    ...SEEDS,
  },
  {
    rule: "Containers in flight count against their half of the memory's reserve",
    file: 'peer/overload/write-gate.js',
    find: 'refusalsAt({ disk, memory })',
    replace: 'refusalsAt({ disk })',
    property: RECOVERS,
    firstSeed: 504_775_521_784,
    ...SEEDS,
  },
  {
    rule: "Containers leave a part of the disk's reserve to locks",
    file: 'peer/overload/write-gate.js',
    find: 'this.#allowance.isSpent ? Demand.LASTING : 0',
    replace: '0',
    property: /^A server never runs out of disk|^A full server recovers/,
    firstSeed: 79,
    ...SEEDS,
  },
  {
    rule: 'Without autopurge, a snapshot leaves space for one from the leader',
    file: 'peer/overload/disk-policy.js',
    find: 'bytes + keptBytes + spareBytes',
    replace: 'bytes + spareBytes',
    property: /^A server never runs out of disk/,
    firstSeed: 3065,
    ...SEEDS,
  },
  {
    rule: "Updates in flight count against the followers' disks",
    file: 'peer/overload/write-gate.js',
    find: 'this.#orderedCost + bytes > this.#logCostMax',
    replace: 'false',
    property: /^A server never runs out of disk/,
    firstSeed: 1682,
    ...SEEDS,
  },
  {
    rule: 'A transaction takes its space before it is written',
    file: 'peer/overload/disk-watch.js',
    find: 'return this.#log.appendedBytes;',
    replace: 'return this.#log.appendedBytes - this.#log.unsyncedBytes;',
    property: RECOVERS,
    firstSeed: 457_387_567_993,
    ...SEEDS,
  },
  {
    rule: 'A leader whose disk falls behind a burst keeps leading',
    file: 'zab/leader/leader-broadcast.js',
    find: `this.#host.limits.queueRoomBytes())
            return;`,
    replace: "this.#host.limits.queueRoomBytes()) return this.#owner.leave('mutation');",
    property: /^Overload causes no election/,
    firstSeed: 12,
    ...SEEDS,
  },
  {
    rule: 'A write that is refused is not also submitted',
    file: 'peer/clients/requests.js',
    find: 'return this.#answer(this.#canned.refusal(connection, request));',
    replace: `this.order.upgrade(request);
      return this.#answer(this.#canned.refusal(connection, request));`,
    property: /^A refused write changes nothing|takes no writes|^Write/,
    ...SEEDS,
  },
];
