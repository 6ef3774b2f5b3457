/**
 * Runs Zabra and Apache ZooKeeper through the same scenarios of ordinary troubles, and compares
 * what their clients notice. Needs root. docs/internals/benchmarks.md has the options and rules.
 */

import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { programIn } from '../../integration/process/releases.ts';
import { ROOT } from '../../integration/process/server-process.ts';
import type { FixedResult } from './fixed-checks.ts';
import { FIXED } from './fixed-scenarios.ts';
import type { Observation } from './observation.ts';
import { describeScenario, drawScenarios, type Scenario } from './scenarios.ts';
import { compileTools, type Setting, Trial } from './trial.ts';
import * as verdicts from './verdict.ts';

const APACHE = 'apache-3.9.5';
const WORDS: Readonly<Record<verdicts.Verdict, string>> = {
  same: 'ok',
  worse: 'not ok',
  notMeasured: 'not ok (not measured)',
};

const output = (command: string, ...args: string[]): string =>
  execFileSync(command, args, { cwd: ROOT, encoding: 'utf8' }).trim();

function wholeNumber(option: string, text: string, least: number): number {
  if (/^\d{1,15}$/.test(text) && Number(text) >= least) return Number(text);
  throw new Error(`${option} is "${text}", expected a whole number of at least ${least}`);
}

/** `build` is the directory of a built checkout, or a commit, which is built if necessary. */
function rootOf(build: string): string {
  if (existsSync(programIn(build))) return resolve(build);
  if (existsSync(build)) throw new Error(`"${build}" is not built; run "npm run build" there`);
  const commit = output('git', 'rev-parse', '--verify', `${build}^{commit}`);
  return output('bash', 'scripts/build-release.sh', commit);
}

function readOptions() {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const;
  const { values } = parseArgs({
    options: {
      seed: text,
      count: text,
      only: text,
      zabra: text,
      out: text,
      control: flag,
      list: flag,
    },
  });
  const seed = wholeNumber('--seed', values.seed ?? output('bash', 'scripts/commit-seed.sh'), 0);
  const drawn = drawScenarios(seed, wholeNumber('--count', values.count ?? '40', 1));
  const rowsOf = (word: string): (Scenario | string)[] => {
    if (word === 'fixed') return Object.keys(FIXED);
    const row = Object.hasOwn(FIXED, word) ? word : drawn.find((one) => String(one.row) === word);
    if (row !== undefined) return [row];
    const names = Object.keys(FIXED).join(', ');
    throw new Error(`--only has "${word}", expected 1 to ${drawn.length}, fixed, ${names}`);
  };
  const rows = values.only?.split(',').flatMap(rowsOf) ?? drawn;
  if (values.control && rows.some((row) => typeof row !== 'string')) {
    throw new Error('--control applies only to fixed scenarios; select them with --only');
  }
  const time = new Date().toISOString().replace(/\W/g, '');
  return {
    seed,
    rows,
    isList: values.list === true,
    fixedSystem: values.control ? APACHE : 'zabra',
    zabraRoot: rootOf(values.zabra ?? ROOT),
    out: resolve(values.out ?? join(ROOT, '.cache/gray', `${seed}-${time}`)),
  } as const;
}

function titleOf(row: Scenario | string): string {
  if (typeof row === 'string') return `${row}: ${FIXED[row]?.description}`;
  return `${row.row}: ${describeScenario(row)}`;
}

function save(record: object): void {
  const { seed, zabraRoot, out } = options;
  appendFileSync(join(out, 'results.jsonl'), `${JSON.stringify({ seed, zabraRoot, ...record })}\n`);
}

function startTrial<Result>(system: Setting['system'], scenario: Scenario | string, run: string) {
  const logPrefix = join(options.out, `${run}-${system}`);
  return new Trial<Result>({ system, scenario, zabraRoot: options.zabraRoot, tools, logPrefix });
}

function print(system: string, observation: Observation | Error): void {
  const line = (text: string) => console.log(`  ${system.padEnd(6)} ${text}`);
  if (observation instanceof Error) return line(observation.message);
  const { members, evidence, clientLagMs } = observation;
  line(`healthy: ${verdicts.describeNoticed(members.filter((one) => one.isHealthy))}`);
  line(`sick:    ${verdicts.describeNoticed(members.filter((one) => !one.isHealthy))}`);
  line(`effect:  ${evidence.join(', ')}; the clients' process lagged by ${clientLagMs} ms`);
}

async function compare(scenario: Scenario): Promise<verdicts.Verdict> {
  const runs: boolean[] = [];
  const wasStopped = scenario.troubles.some(({ name }) => name === 'restart');
  while (verdicts.doesRowDiffer(runs) === null) {
    const run = runs.length + 1;
    const own = startTrial<Observation>('zabra', scenario, `${scenario.row}.${run}`);
    const control = startTrial<Observation>(APACHE, scenario, `${scenario.row}.${run}`);
    await Promise.all([own.ready, control.ready]);
    control.begin();
    // The bursts of one system would take the CPUs from a member of the other that catches up.
    if (scenario.workload === 'bursts') await control.result;
    own.begin();
    const [zabra, apache] = await Promise.all([own.result, control.result]);
    print('Zabra', zabra);
    print('Apache', apache);
    if (zabra instanceof Error || apache instanceof Error) return 'notMeasured';
    const differences = verdicts.differences(zabra, apache, wasStopped);
    save({ type: 'run', row: scenario.row, run, scenario, differences, zabra, apache });
    if (differences.length > 0) console.log(`  run ${run} is worse in: ${differences.join(', ')}`);
    runs.push(differences.length > 0);
  }
  return verdicts.doesRowDiffer(runs) ? 'worse' : 'same';
}

async function check(name: string): Promise<verdicts.Verdict> {
  const result = await startTrial<FixedResult>(options.fixedSystem, name, name).result;
  if (result instanceof Error) {
    console.log(`  ${result.message}`);
    return 'notMeasured';
  }
  save({ type: 'checks', row: name, system: options.fixedSystem, ...result });
  for (const { holds, text } of result.checks) console.log(`  ${holds ? 'yes' : 'NO '} ${text}`);
  return result.checks.every(({ holds }) => holds) ? 'same' : 'worse';
}

function abort(reason: string): void {
  console.error(`Cannot compare: ${reason}`);
  Trial.abortAll(() => process.exit(verdicts.ExitStatus.notMeasured));
}

process.on('uncaughtException', ({ message }) => abort(message));
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => abort(`got ${name}`));
const options = readOptions();
if (options.isList) {
  console.log(options.rows.map(titleOf).join('\n'));
  process.exit();
}
const tools = mkdtempSync(join(tmpdir(), 'zabra-gray-tools-'));
process.on('exit', () => rmSync(tools, { recursive: true }));
compileTools(tools);
mkdirSync(options.out, { recursive: true });
console.log(`Seed ${options.seed}; Zabra from ${options.zabraRoot}; results in ${options.out}`);

const results: { title: string; verdict: verdicts.Verdict }[] = [];
for (const row of options.rows) {
  const [title, startMs] = [titleOf(row), performance.now()];
  console.log(title);
  const verdict = await (typeof row === 'string' ? check(row) : compare(row));
  const seconds = Math.round((performance.now() - startMs) / 1000);
  save({ type: 'verdict', row: typeof row === 'string' ? row : row.row, title, verdict, seconds });
  console.log(`  ${WORDS[verdict]}, ${seconds} s\n`);
  results.push({ title, verdict });
}
for (const { title, verdict } of results) {
  if (verdict !== 'same') console.log(`${WORDS[verdict]} ${title}`);
}
const countOf = (...kinds: verdicts.Verdict[]) =>
  results.filter(({ verdict }) => kinds.includes(verdict)).length;
console.log(`${countOf('same')} passed, ${countOf('worse', 'notMeasured')} failed`);
process.exitCode = verdicts.exitStatusOf(results.map(({ verdict }) => verdict));
