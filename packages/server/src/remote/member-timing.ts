/** Reads a member's recent timing and its memory accounts from its metrics. */

/** Values by key. A key is absent if the member has not measured it. */
type Keyed = Readonly<Partial<Record<string, number>>>;

export interface MemberTiming {
  /** `throttle`, `queue`, `sync`, `quorum` and `apply`. */
  readonly stageMs: Keyed;
  /** `sync` and `pause`. */
  readonly delayMs: Keyed;
  /** `busy`, `cpu` and `io`. */
  readonly loadRatio: Keyed;
  /** Null if the member does not report them. */
  readonly size: { readonly coreCount: number; readonly ioThreadCount: number } | null;
  /** By the server ID of each learner that this member serves. */
  readonly roundTripMs: Keyed;
}

export interface MemoryAccount {
  readonly name: string;
  readonly bytes: number;
  /** Null if the account has no cap. */
  readonly capBytes: number | null;
}

type Facts = ReadonlyMap<string, string>;

export function timingOf(facts: Facts): MemberTiming {
  const coreCount = Number(facts.get('zabra_cores'));
  const ioThreadCount = Number(facts.get('zabra_io_threads'));
  return {
    size: coreCount > 0 && ioThreadCount >= 0 ? { coreCount, ioThreadCount } : null,
    stageMs: keyed(facts, 'zabra_write_stage_ms'),
    delayMs: keyed(facts, 'zabra_delay_ms'),
    loadRatio: keyed(facts, 'zabra_load_ratio'),
    roundTripMs: keyed(facts, 'zabra_round_trip_ms'),
  };
}

export function accountsOf(facts: Facts): MemoryAccount[] {
  const caps = keyed(facts, 'zabra_memory_account_cap_bytes');
  return Object.entries(keyed(facts, 'zabra_memory_account_bytes')).map(([name, bytes = 0]) => {
    const capBytes = caps[name] ?? 0;
    return { name, bytes, capBytes: capBytes > 0 ? capBytes : null };
  });
}

/**
 * `mntr` prints a keyed gauge as KEY_NAME. Clients choose the keys of other metrics by naming
 * znodes, but those lines end with the other metric's name.
 */
function keyed(facts: Facts, name: string): Keyed {
  const entries = [...facts].flatMap(([line, text]) => {
    const isValue = line.endsWith(`_${name}`) && Number.isFinite(Number(text));
    return isValue ? [[line.slice(0, -name.length - 1), Number(text)] as const] : [];
  });
  return Object.fromEntries(entries);
}
