/**
 * `zabra reload`: makes servers read their files again (ADR 69). It asks every member of an
 * ensemble as a super user, or the one server of a zoo.cfg through its data directory.
 */

import path from 'node:path';
import { isSamePlace } from '@zabra/protocol';
import type { Command } from 'commander';
import { counted } from '../host/amount-text.ts';
import { reloadLocally } from '../host/local-reload.ts';
import type { ReloadReport } from '../peer/api/commands.ts';
import { membersBehind } from '../remote/behind-proxy.ts';
import { sidByteOf } from '../remote/member-identity.ts';
import { findMembers } from '../remote/member-search.ts';
import { addressOf, endpointsOf, hasAddress, RECORDER_ID_MIN } from '../remote/members.ts';
import { openSession, type SessionFlags } from '../remote/session.ts';
import { reloadBy } from '../remote/super-commands.ts';
import { newCommand, withExamples } from './terminal/examples.ts';
import { EXIT_FAILED, endWith, fail, print } from './terminal/exit.ts';
import { namesConfigFile, withSession } from './terminal/session-options.ts';

interface ReloadFlags extends SessionFlags {
  readonly dryRun?: boolean;
}

type Reload = (isPreview: boolean) => Promise<ReloadReport>;

const WITHOUT_QUORUM =
  'See "zabra status" for the cause. Without a quorum, run "zabra reload zoo.cfg" on each member';

export function reloadCommand(): Command {
  const program = newCommand(
    'zabra reload',
    'Make servers read their files again, and apply the log levels, the audit log, the ' +
      'whitelist, the SASL users, the super users and the connection limits. Print what has ' +
      'changed, and what needs a restart. If a file is invalid, change nothing',
  )
    .argument(
      '[servers]',
      'One or more members, as host:port,host:port; reloads every member, and needs a super ' +
        "user. Or pass a zoo.cfg to reload only that server, as root or the server's user",
      '127.0.0.1:2181',
    )
    .option('--dry-run', 'Print what would change, and change nothing')
    .action((place: string, flags: ReloadFlags) =>
      endWith(EXIT_FAILED, async () => {
        const isPreview = flags.dryRun === true;
        if (!namesConfigFile(place)) return await reloadMembers(place, flags, isPreview);
        await reloadOne(path.resolve(place), (dry) => reloadLocally(place, dry), isPreview);
      }),
    );
  return withExamples(withSession(program), [
    'zabra reload /etc/zookeeper/zoo.cfg',
    'zabra reload --auth @super.txt zk1:2181',
  ]);
}

/** Checks the files of all servers first, so that a mistake does not leave them different. */
async function reloadMembers(servers: string, flags: SessionFlags, isPreview: boolean) {
  await using sessions = new AsyncDisposableStack();
  const members = await findMembers(servers, flags);
  // A named server may be a member under another name, or a removed member that still serves.
  const others = endpointsOf(await membersBehind(servers, flags)).filter((named) => {
    return !members.some((member) => isSamePlace(member, named));
  });
  const reloads = new Map<string, Reload>();
  const sidBytes = new Set<number>();
  const unlisted = new Set<number>();
  let isInvalid = false;
  for (const server of [...members, ...others]) {
    const address = addressOf(server);
    try {
      if (!hasAddress(server)) throw new Error('its client port is unknown. Name its address');
      const client = sessions.use(await openSession(address, flags));
      if (others.includes(server) && sidBytes.has(sidByteOf(client))) continue;
      sidBytes.add(sidByteOf(client));
      const { error, unlistedSids } = await reloadBy(client, true);
      for (const sid of unlistedSids) unlisted.add(sid);
      isInvalid ||= error !== null;
      if (error !== null) throw new Error(error);
      reloads.set(address, (dry) => reloadBy(client, dry));
    } catch (error) {
      fail(`Cannot reload ${address}: ${(error as Error).message}`);
    }
  }
  const { whyUnlisted } = members[0] ?? {};
  if (whyUnlisted !== undefined) {
    fail(`Cannot find other members than the named ones: ${whyUnlisted}. ${WITHOUT_QUORUM}`);
  }
  for (const sid of unlisted) {
    if (sid >= RECORDER_ID_MIN || sidBytes.has(sid % 256)) continue;
    const why = 'it is not in the member list, but may serve clients';
    fail(`Cannot find server ${sid}: ${why}. Name its address too, or stop it`);
  }
  if (isInvalid && !isPreview) return fail('No member has changed its settings');
  for (const [address, reload] of reloads) await reloadOne(address, reload, isPreview);
}

async function reloadOne(name: string, reload: Reload, isPreview: boolean): Promise<void> {
  const report = await reload(isPreview).catch(({ message }: Error) => message);
  if (typeof report === 'string') return fail(`Cannot reload ${name}: ${report}`);
  const { error, changes, deferred, closedCount } = report;
  if (error !== null) return fail(`Cannot reload ${name}, so nothing has changed: ${error}`);
  const count = counted(changes.length, 'setting');
  print(`${name}: ${isPreview ? `${count} would change` : `changed ${count}`}`);
  for (const change of changes) print(`  ${change}`);
  if (closedCount > 0) print(`  Closed ${counted(closedCount, 'connection')} with a changed login`);
  if (deferred.length > 0) print(`  Needs a restart: ${deferred.join(', ')}`);
}
