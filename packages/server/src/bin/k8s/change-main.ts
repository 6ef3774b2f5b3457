/** `zabra k8s leave`, `join` and `backup`: commands with a session to a running ensemble. */

import process from 'node:process';
import { Deadline } from '../deadline.ts';
import { endWith } from '../refusal.ts';
import type { SessionFlags } from '../session-flags.ts';
import { adminLogin } from './pod-start.ts';
import { EnsembleView, type ViewOptions } from './ensemble-view.ts';
import { type ChangeOptions, join, leave, type LeaveOptions } from './membership-change.ts';
import { type BackupOptions, backUp } from './pod-backup.ts';
import { ownLine, type PodFlags, planOf } from './pod-config.ts';

interface ChangeFlags extends SessionFlags {
  readonly server: string;
  readonly timeout: number;
  readonly dryRun?: boolean;
  readonly clientPort: number;
  readonly adminPasswordFile: string;
}

export type LeaveFlags = ChangeFlags & Omit<LeaveOptions, keyof ChangeOptions>;
export type JoinFlags = ChangeFlags & PodFlags & { readonly line?: string };
export type BackupFlags = ChangeFlags & Omit<BackupOptions, 'servers'>;

const say = (line: string): void => void process.stdout.write(`${line}\n`);

export function runLeave(flags: LeaveFlags): Promise<void> {
  return change(flags, (view, options) => leave(view, { ...flags, ...options }));
}

export function runJoin(flags: JoinFlags): Promise<void> {
  return change(flags, (view, options) => {
    return join(view, { ...options, line: flags.line ?? ownLine(planOf(flags)) });
  });
}

export function runBackup(flags: BackupFlags): Promise<void> {
  return withDeadline(flags, (deadline) =>
    backUp({ ...flags, ...viewOptions(flags) }, deadline, say),
  );
}

function change(
  flags: ChangeFlags,
  run: (view: EnsembleView, options: ChangeOptions) => Promise<void>,
): Promise<void> {
  return withDeadline(flags, async (deadline) => {
    const view = await EnsembleView.open(viewOptions(flags), deadline);
    try {
      await run(view, { deadline, dryRun: flags.dryRun === true, say });
    } finally {
      await view.close();
    }
  });
}

async function withDeadline(
  { timeout }: ChangeFlags,
  run: (deadline: Deadline) => Promise<void>,
): Promise<void> {
  const deadline = new Deadline(timeout * 1000, say);
  // What was begun is taken back before the process ends.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => deadline.giveUp(`Ended by ${signal}`));
  }
  await endWith(1, () => run(deadline));
  deadline.end();
}

function viewOptions(flags: ChangeFlags): ViewOptions {
  const login = adminLogin(flags.adminPasswordFile);
  // Without a password the servers' ACLs decide.
  const auth = login === null ? flags.auth : [...flags.auth, `digest:${login}`];
  return { ...flags, servers: flags.server, auth };
}
