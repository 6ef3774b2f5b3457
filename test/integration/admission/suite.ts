/**
 * The types of the admission table. A suite is a list of scenarios. A scenario starts a server of a
 * given kind with some settings, presents credentials to its ports, and reports the outcome of
 * each. The same scenario runs unchanged on Zabra and on Apache's servers.
 */

export const SERVERS = ['zabra', 'apache-3.9.5', 'apache-3.10.0'] as const;
export type Server = (typeof SERVERS)[number];

export type Port = 'client' | 'quorum' | 'election' | 'admin';

/**
 * `refused` needs evidence: the server closed the connection or returned an error. A timeout is not
 * a refusal, and fails the scenario.
 */
export type Outcome = 'refused' | 'does not start' | 'admitted' | `admitted as ${string}`;

export type Report = (port: Port, credential: string, outcome: Outcome) => void;

export interface Scenario {
  /** The settings of the server, in a few words. Unique within the suite. */
  readonly settings: string;
  run(server: Server, report: Report): Promise<void>;
}

/** Why Zabra answers some rows differently from both Apache versions. */
export interface Difference {
  /** Matches the keys of the rows: `port | settings | credential`. */
  readonly rows: RegExp;
  /** For `docs/reference/tls.md`: what Zabra does, what Apache does, and why. */
  readonly reason: string;
}

export interface Suite {
  /** Also the name of its file in `test/golden/admission`. */
  readonly name: string;
  readonly scenarios: readonly Scenario[];
  readonly differences: readonly Difference[];
}

/** Runs one scenario and returns the outcomes by row key. */
export async function outcomesOf(
  scenario: Scenario,
  server: Server,
): Promise<Map<string, Outcome>> {
  const outcomes = new Map<string, Outcome>();
  await scenario.run(server, (port, credential, outcome) => {
    const key = `${port} | ${scenario.settings} | ${credential}`;
    if (outcomes.has(key)) throw new Error(`The row "${key}" was reported twice`);
    outcomes.set(key, outcome);
  });
  return outcomes;
}
