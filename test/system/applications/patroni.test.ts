/** Two PostgreSQL servers under Patroni, while members restart. Needs root, to become postgres. */

import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { chmodSync, chownSync, cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { connect } from '@zabra/client';
import { parse } from 'yaml';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { TestEnsemble } from '../../integration/process/ensemble.ts';
import { CACHE } from '../../integration/process/server-process.ts';
import { waitFor } from '../../integration/process/wait-for.ts';
import { ManualPage } from '../manual/manual-page.ts';
import { ApplicationProcess, withProcesses } from './application-process.ts';
import { DEADLINE_MS, restartMembers, threeMembers } from './member-faults.ts';

const GUIDE = new ManualPage('docs/guides/applications.md');
const VERSIONS = '/usr/lib/postgresql';
const BIN = join(VERSIONS, readdirSync(VERSIONS).at(-1) ?? '', 'bin');
const POLL_MS = 250;
/** Patroni's shortest cycle, so that it consults ZooKeeper during every fault. */
const TIMING = { ttl: 30, loop_wait: 1, retry_timeout: 10 };

interface Database {
  readonly process: ApplicationProcess;
  readonly restPort: number;
  readonly port: number;
}

test('Patroni keeps its primary and every committed row', async (t) => {
  await TestEnsemble.run(threeMembers(), async (ensemble) => {
    // The cache is below a home directory, which postgres may be unable to enter.
    chmodSync(ensemble.directory, 0o755);
    cpSync(join(CACHE, 'patroni'), join(ensemble.directory, 'python'), { recursive: true });
    await ensemble.start();
    await withProcesses('SIGTERM', async (processes) => {
      const primary = await startDatabase(ensemble, 'first');
      processes.push(primary.process);
      await waitForRole(primary, 'primary');
      const standby = await startDatabase(ensemble, 'second');
      processes.push(standby.process);
      await waitForRole(standby, 'synchronous');
      await sql(primary, 'create table numbers (n integer)');
      const before = await termOf(ensemble, primary);
      const committed: number[] = [];
      const work = async () => {
        await sql(primary, `insert into numbers values (${committed.length})`);
        committed.push(committed.length);
        // Long enough for a cycle of Patroni in every three units of work.
        await sql(primary, 'select pg_sleep(0.5)');
      };
      t.diagnostic(await restartMembers(ensemble, { sessionCount: 2, work }));
      assert.deepEqual(await termOf(ensemble, primary), before);
      await primary.process.end('SIGTERM');
      await waitForRole(standby, 'primary');
      assert.equal(await sql(standby, 'select n from numbers order by n'), committed.join('\n'));
    });
  });
});

async function startDatabase(ensemble: TestEnsemble, name: string): Promise<Database> {
  const [restPort = 0, port = 0] = await freePorts(2);
  const home = join(ensemble.directory, name);
  const at = (one: number) => ({ listen: `127.0.0.1:${one}`, connect_address: `127.0.0.1:${one}` });
  const hosts = ensemble.connectString.replaceAll(',', '", "');
  const settings = {
    scope: 'shop',
    name,
    restapi: at(restPort),
    ...parse(GUIDE.block('hosts:', { 'zk1:2181", "zk2:2181", "zk3:2181': hosts })),
    watchdog: { mode: 'off' },
    bootstrap: { dcs: { ...TIMING, synchronous_mode: true } },
    postgresql: {
      ...at(port),
      bin_dir: BIN,
      data_dir: join(home, 'data'),
      pgpass: join(home, 'pgpass'),
      parameters: { unix_socket_directories: home },
      pg_hba: ['all', 'replication'].map((one) => `host ${one} all 127.0.0.1/32 trust`),
      authentication: {
        superuser: { username: 'postgres' },
        replication: { username: 'replicator', password: 'secret' },
      },
    },
  };
  const [uid = 0, gid = 0] = ['-u', '-g'].map((flag) =>
    Number(execFileSync('id', [flag, 'postgres'])),
  );
  mkdirSync(home);
  chownSync(home, uid, gid);
  writeFileSync(join(home, 'patroni.yml'), JSON.stringify(settings));
  const env = { PATH: '/usr/bin:/bin', HOME: home, PYTHONPATH: join(ensemble.directory, 'python') };
  const command = ['/usr/bin/python3', '-m', 'patroni', 'patroni.yml'];
  const options = { uid, gid, cwd: home, env };
  return { process: new ApplicationProcess(home, name, command, options), restPort, port };
}

async function waitForRole({ restPort }: Database, role: string): Promise<void> {
  const hasRole = async () => (await fetch(`http://127.0.0.1:${restPort}/${role}`)).ok;
  await waitFor(`the role ${role}`, DEADLINE_MS, hasRole, POLL_MS);
}

/** Changes if the primary loses its lock, or is restarted, demoted or promoted. */
async function termOf(ensemble: TestEnsemble, primary: Database) {
  await using zk = await connect(ensemble.connectString);
  const { data, stat } = await zk.getData('/service/shop/leader');
  const state = 'select pg_postmaster_start_time(), timeline_id from pg_control_checkpoint()';
  return { holder: String(data), since: stat.czxid, state: await sql(primary, state) };
}

async function sql({ port }: Database, statement: string): Promise<string> {
  const args = ['-XAtq', '-h', '127.0.0.1', '-p', String(port), '-U', 'postgres', '-c', statement];
  const { stdout } = await promisify(execFile)(join(BIN, 'psql'), args, { timeout: DEADLINE_MS });
  return stdout.trim();
}
