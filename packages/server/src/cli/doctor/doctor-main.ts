/**
 * `zabra doctor`: reports whether Zabra can run with a given configuration and its data. The exit
 * code is 0 for "ready", 1 for "ready with warnings", and 2 for "not ready" or if the check itself
 * failed.
 */

import process from 'node:process';
import { isJvmFlag } from '../../config/jvm-flags.ts';
import { unknownOptionIn } from '../terminal/exit.ts';
import { examine } from './doctor.ts';
import { reportJson, reportText } from './report.ts';

export interface DoctorCommandOptions {
  readonly json?: boolean;
  readonly stopped?: boolean;
}

const USAGE = 'Usage: zabra doctor [--json] [--stopped] [-Dname=value ...] <zoo.cfg>\n';
const EXIT_CODES = { ready: 0, warnings: 1, blockers: 2 } as const;

export async function runDoctor(
  args: readonly string[],
  options: DoctorCommandOptions,
): Promise<void> {
  const flags = args.filter(isJvmFlag);
  const [configFile, ...rest] = args.filter((argument) => !isJvmFlag(argument));
  if (configFile === undefined || rest.length > 0) {
    process.stderr.write(USAGE + unknownOptionIn(args));
    process.exitCode = EXIT_CODES.blockers;
    return;
  }
  const isStopped = options.stopped === true;
  const report = await examine(configFile, { flags, environment: process.env, isStopped });
  process.stdout.write(options.json === true ? reportJson(report) : reportText(report));
  process.exitCode = EXIT_CODES[report.findings.verdict];
}
