/** Tests `zabra reload` against running servers. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { type ConnectOptions, connect, type ZooKeeperClient } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { makeDirectory, runZabra } from '#server/host/program.test-kit.js';
import { Authority, CN, writePem } from '#server/io/tls/certificates.test-kit.js';
import { ChangingEnsemble, SUPER } from './changing-ensemble.ts';
import { PATIENT, SUPER_USER, TestEnsemble } from './ensemble.ts';
import { askWord } from './four-letter-word.ts';
import { ProxyProcess } from './proxy-process.ts';
import { zabra } from './recover-command.ts';
import type { ServerProcess } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule';
const SASL = 'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider';
const SUPER_LOGIN = 'super:a long password';
const AS_SUPER = ['--auth', `digest:${SUPER_LOGIN}`];
const THREE = ['zabra', 'zabra', 'zabra'] as const;
const WAIT_MS = 60_000;

const addressOf = ({ clientPort }: ServerProcess): string => `127.0.0.1:${clientPort}`;
const login = (username: string) => ({ sasl: { username, password: `secret-of-${username}` } });
const add = ({ configFile }: ServerProcess, ...lines: string[]): void =>
  appendFileSync(configFile, `${lines.join('\n')}\n`);

async function open(test: TestContext, servers: string, options: ConnectOptions = {}) {
  const client = await connect(servers, { sessionTimeoutMs: 40_000, ...options });
  test.after(() => client.abandon());
  return client;
}

async function succeed(...args: string[]): Promise<string> {
  const { code, text } = await zabra(...args);
  assert.equal(code, 0, text);
  return text;
}

async function refused(reason: RegExp, ...args: string[]): Promise<void> {
  const { code, text } = await zabra(...args);
  assert.match(text, reason);
  assert.equal(code, 1);
}

/** Writes until it is stopped, and fails if a write fails or the connection changes its state. */
function loadOn(client: ZooKeeperClient, path: string) {
  const states: string[] = [];
  client.onState(() => states.push(client.state));
  const load = { count: 0, isOn: true };
  const writing = (async () => {
    await client.create(path);
    for (; load.isOn; load.count++) {
      await Promise.all(Array.from({ length: 10 }, () => client.setData(path, 'x')));
    }
  })().catch((error) => states.push(String(error)));
  return async (): Promise<void> => {
    const { count } = load;
    await waitFor('more writes', WAIT_MS, () => load.count > count + 2 || states.length > 0);
    load.isOn = false;
    await writing;
    assert.deepEqual(states, [], path);
  };
}

it('changes users, the log level and the whitelist under load', async (test) => {
  const extra = [
    ...PATIENT,
    SASL,
    SUPER_USER,
    'zabra.logLevel=warn',
    // The servers then rewrite their own files, which is no change of a setting.
    'reconfigEnabled=true',
    '4lw.commands.whitelist=mntr',
  ];
  await TestEnsemble.run({ kinds: THREE, extra }, async (ensemble) => {
    const jaas = join(ensemble.directory, 'jaas.conf');
    const setUsers = (...names: string[]): void => {
      const users = names.map((name) => `user_${name}="secret-of-${name}"`).join(' ');
      writeFileSync(jaas, `Server { ${MODULE} required ${users}; };`);
    };
    setUsers('stays', 'leaves');
    const { servers, connectString } = ensemble;
    for (const { environment } of servers) {
      environment['SERVER_JVMFLAGS'] = `-Djava.security.auth.login.config=${jaas}`;
    }
    add(servers[0] as ServerProcess, 'zabra.ioThreads=1');
    await ensemble.start();
    await using proxy = await ProxyProcess.start(connectString);
    const places = [...servers.map(addressOf), proxy.connectString];
    const stops: (() => Promise<void>)[] = [];
    const removed: ZooKeeperClient[] = [];
    for (const [index, place] of places.entries()) {
      stops.push(loadOn(await open(test, place, login('stays')), `/user${index}`));
      stops.push(loadOn(await open(test, place), `/anonymous${index}`));
      removed.push(await open(test, place, login('leaves')));
    }

    setUsers('stays', 'joins');
    for (const server of servers) {
      add(server, 'zabra.logLevel=info', '4lw.commands.whitelist=mntr,ruok', 'snapCount=77777');
    }
    const status = async () => (await zabra('status', connectString)).text;
    await waitFor('a notice', WAIT_MS, async () => /Run "zabra reload"/.test(await status()));
    const text = await succeed('reload', ...AS_SUPER, addressOf(servers[1] as ServerProcess));
    for (const server of servers) {
      const lines = [
        `${addressOf(server)}: changed 4 settings`,
        'zabra.logLevel: "warn" -> "info"',
        '4lw.commands.whitelist: "mntr,srvr" -> "mntr,ruok,srvr"',
        'SASL user "leaves": removed',
        'SASL user "joins": added',
      ];
      assert.ok(text.includes(lines.join('\n  ')), text);
      assert.equal(await askWord(server.clientPort, 'ruok'), 'imok');
      await open(test, addressOf(server), login('joins'));
      await server.waitForLog(/INFO .*Authenticated .* as "joins"/);
      assert.doesNotMatch(server.log(), /as "stays"|secret-of/);
      await assert.rejects(open(test, addressOf(server), login('leaves')), { code: 'AUTHFAILED' });
    }
    assert.equal(text.match(/Needs a restart: snapCount$/gm)?.length, 3);
    assert.doesNotMatch(text, /secret-of/);
    await waitFor('the removed user', WAIT_MS, () => {
      return removed.every(({ state }) => state === 'AUTH_FAILED');
    });
    assert.match(await status(), /has changed settings that need a restart/);
    for (const stop of stops) await stop();
  });
});

it('changes nothing for another user or an invalid file, and works without a quorum', async () => {
  const extra = [...PATIENT, SUPER_USER, 'audit.enable=true', '4lw.commands.whitelist=mntr'];
  await TestEnsemble.run({ kinds: THREE, extra }, async (ensemble) => {
    const [one, two, three] = await ensemble.startLedByLast();
    const isRefused = async () =>
      /not in the whitelist/.test(await askWord(one.clientPort, 'ruok'));
    add(one, '4lw.commands.whitelist=ruok');
    await refused(/only a super user/, 'reload', '--auth=digest:super:wrong', addressOf(one));
    add(two, 'maxClientCnxns=many');
    const invalid = /"maxClientCnxns=many".*\nNo member has changed/s;
    await refused(invalid, 'reload', ...AS_SUPER, addressOf(one));
    add(two, '4lw.commands.whitelist=ruok');
    await refused(/nothing has changed.*maxClientCnxns/, 'reload', two.configFile);
    await two.waitForLog(/operation=reload\tresult=failure/);
    assert.match(await askWord(two.clientPort, 'mntr'), /zabra_settings_state\t3/);
    assert.match(await succeed('status', one.configFile), /Run "zabra reload"/);
    assert.match(await succeed('reload', '--dry-run', one.configFile), /1 setting would change/);
    assert.ok(await isRefused());
    await Promise.all([two.end('SIGKILL'), three.end('SIGKILL')]);
    await refused(/no Zabra server on this machine/, 'reload', three.configFile);
    await succeed('reload', one.configFile);
    assert.ok(!(await isRefused()));
  });
});

it('reloads a removed member that still serves, or says that it has not', async (test) => {
  const extra = [...PATIENT, SUPER_USER, 'reconfigEnabled=true', '4lw.commands.whitelist=srvr'];
  await TestEnsemble.run({ kinds: THREE, extra }, async (ensemble) => {
    const [one, two] = await ensemble.startLedByLast();
    const auth = [{ scheme: 'digest', auth: SUPER_LOGIN }];
    await (await open(test, addressOf(two), { auth })).reconfig({ leaving: ['1'] });
    await one.waitForLog(/Configuration \S+ is committed: server\.2/);
    await one.waitUntilServing(WAIT_MS);
    await waitFor('the follower without a vote', WAIT_MS, async () => {
      const { code, text } = await zabra('reload', ...AS_SUPER, addressOf(two));
      return code === 1 && /Cannot find server 1: it is not in the member list/.test(text);
    });
    add(one, '4lw.commands.whitelist=ruok');
    assert.match(await succeed('reload', '--dry-run', one.configFile), /1 setting would change/);
    const named = `${addressOf(one)},localhost:${two.clientPort}`;
    assert.equal((await succeed('reload', ...AS_SUPER, named)).match(/: changed/g)?.length, 3);
    assert.equal(await askWord(one.clientPort, 'ruok'), 'imok');
  });
});

it('reports an unlisted server with a high ID, but not the observer of a backup', async (test) => {
  await ChangingEnsemble.run(['zabra', 'zabra'], async (ensemble) => {
    await ensemble.startFirst();
    const servers = ensemble.connectString(1);
    const args = ['reload', `--auth=digest:${SUPER.auth}`, servers];
    const backup = runZabra(
      'snapshot',
      'save',
      servers,
      join(ensemble.directory, 'log'),
      '--schedule=1h',
    );
    test.after(async () => {
      backup.process.kill('SIGTERM');
      await backup.ended;
    });
    await backup.until(/^Recording into/m, WAIT_MS);
    await succeed(...args);
    const line = ensemble.line(2).replace('server.2', 'server.104');
    const joiner = ensemble.start(2, [ensemble.line(1), line]);
    await joiner.end('SIGKILL');
    writeFileSync(join(ensemble.directory, 's2/data/myid'), '104');
    joiner.start();
    await joiner.waitUntilServing(WAIT_MS);
    await refused(/Cannot find server 104/, ...args);
  });
});

it('replaces the super user, starts the audit log, and lowers a limit', async (test) => {
  await TestEnsemble.run({ kinds: ['zabra'], extra: [SUPER_USER] }, async (ensemble) => {
    await ensemble.start();
    const { servers, connectString } = ensemble;
    const server = servers[0] as ServerProcess;
    const former = await open(test, connectString, {
      auth: [{ scheme: 'digest', auth: SUPER_LOGIN }],
    });
    const acl = [{ scheme: 'ip', id: '192.0.2.1', perms: 31 }];
    await former.create('/closed', '', { acl, ephemeral: true });
    const stop = loadOn(await open(test, connectString), '/load');
    const digest = createHash('sha1').update('super:next').digest('base64');
    add(server, `DigestAuthenticationProvider.superDigest=super:${digest}`, 'audit.enable=true');
    const text = await succeed('reload', ...AS_SUPER, connectString);
    assert.match(text, /superDigest: changed\n {2}Closed 2 connections/);
    await waitFor('the loss of the privilege', WAIT_MS, () =>
      former.getData('/closed').then(
        () => false,
        ({ code }) => code === 'NOAUTH',
      ),
    );
    assert.notEqual(await former.exists('/closed').catch(({ code }) => code), null);
    await server.waitForLog(/user=.*super.*\toperation=reload\tresult=success/);
    await stop();
    await server.waitForLog(/operation=setData\tznode=\/load\t/);
    assert.doesNotMatch(server.log(), /operation=setData\t(?!znode=\/load\t)/);
    assert.ok(!(text + server.log()).includes(digest));

    add(server, 'maxClientCnxns=1');
    await succeed('reload', '--auth=digest:super:next', connectString);
    await askWord(server.clientPort, 'ruok').catch(() => {});
    await server.waitForLog(/max is 1 \(maxClientCnxns\)/);
    assert.notEqual(await former.exists('/load'), null);
  });
});

it('moves the privilege from one certificate to another', async (test) => {
  const [port = 0] = await freePorts(1);
  await TestEnsemble.run({ kinds: ['zabra'] }, async (ensemble) => {
    const server = ensemble.servers[0] as ServerProcess;
    const authority = new Authority();
    const pemOf = (name: string) => authority.issue({ subject: [[CN, name]], ips: ['127.0.0.1'] });
    add(
      server,
      `secureClientPort=${port}`,
      'secureClientPortAddress=127.0.0.1',
      `ssl.keyStore.location=${writePem(ensemble.directory, 'key.pem', pemOf('server'))}`,
      `ssl.trustStore.location=${writePem(ensemble.directory, 'ca.pem', authority.pem)}`,
      'zabra.ioThreads=1',
      'X509AuthenticationProvider.superUser=CN=old',
    );
    await ensemble.start();
    const openAs = (name: string) => {
      const pem = pemOf(name);
      return open(test, `127.0.0.1:${port}`, { tls: { ca: authority.pem, cert: pem, key: pem } });
    };
    const [former, next] = [await openAs('old'), await openAs('new')];
    const stop = loadOn(await openAs('other'), '/load');
    await former.create('/closed', '', { acl: [{ scheme: 'x509', id: 'CN=nobody', perms: 31 }] });
    const outcomeOf = (client: ZooKeeperClient) =>
      client.getData('/closed').then(
        () => 'OK',
        ({ code }) => code,
      );
    assert.deepEqual([await outcomeOf(former), await outcomeOf(next)], ['OK', 'NOAUTH']);
    add(server, 'X509AuthenticationProvider.superUser=CN=new');
    assert.match(await succeed('reload', server.configFile), /Closed 2 connections/);
    await waitFor('the new privileges', WAIT_MS, async () => {
      return (await outcomeOf(former)) === 'NOAUTH' && (await outcomeOf(next)) === 'OK';
    });
    await stop();

    const stranger = new Authority().issue({ subject: [[CN, 'new']] });
    const flags = [
      `-Dzookeeper.ssl.keyStore.location=${writePem(ensemble.directory, 'stranger.pem', stranger)}`,
      `-Dzookeeper.ssl.trustStore.location=${join(ensemble.directory, 'ca.pem')}`,
    ];
    test.mock.property(process, 'env', { ...process.env, CLIENT_JVMFLAGS: flags.join(' ') });
    await refused(
      /^Cannot establish TLS with the members/m,
      'status',
      '--secure',
      `127.0.0.1:${port}`,
    );
  });
});

it('applies the levels of a logging configuration, and defers a new log file', async () => {
  await TestEnsemble.run({ kinds: ['zabra'] }, async (ensemble) => {
    const server = ensemble.servers[0] as ServerProcess;
    const at = (name: string): string => join(ensemble.directory, name);
    const configure = (level: string, file: string): void => {
      const appender = 'log4j.appender.F';
      const lines = [`log4j.rootLogger=${level}, F`, `${appender}=org.apache.log4j.FileAppender`];
      lines.push(
        `${appender}.File=${at(file)}`,
        `${appender}.layout=org.apache.log4j.PatternLayout`,
      );
      writeFileSync(at('log4j.properties'), lines.join('\n'));
    };
    const reloadCount = (): number =>
      readFileSync(at('a.log'), 'utf8').split('Reloaded').length - 1;
    configure('WARN', 'a.log');
    server.environment['SERVER_JVMFLAGS'] = `-Dlog4j.configuration=file:${at('log4j.properties')}`;
    await ensemble.start();
    assert.match(await succeed('reload', server.configFile), /changed 0 settings\n$/);
    configure('INFO', 'a.log');
    assert.match(await succeed('reload', server.configFile), /logging configuration: changed\n$/);
    await waitFor('the line', WAIT_MS, () => reloadCount() === 1);
    configure('DEBUG', 'b.log');
    assert.match(
      await succeed('reload', server.configFile),
      /changed\n.*restart: the log files\n$/,
    );
    await waitFor('the line', WAIT_MS, () => reloadCount() === 2);
    assert.ok(!existsSync(at('b.log')));
  });
});

it('a pod applies its changed ConfigMap and Secret by itself', async (test) => {
  const [home, config] = [makeDirectory(), makeDirectory()];
  const [client = 0, quorum, election] = await freePorts(3);
  const shared = `dataDir=${home}/data\ninitLimit=10\nsyncLimit=5\nadmin.enableServer=false\n`;
  const mount = (name: string, text: string): void => writeFileSync(join(config, name), text);
  mount('zoo.cfg', `${shared}standaloneEnabled=false\nreconfigEnabled=true\n`);
  mount('live.cfg', '4lw.commands.whitelist=mntr\n');
  mount('password', 'first');
  const pod = runZabra(
    'k8s',
    'start',
    `--config=${config}`,
    `--home=${home}`,
    '--host=zk-0',
    '--members=1',
    '--domain=localhost',
    `--client-port=${client}`,
    `--quorum-port=${quorum}`,
    `--election-port=${election}`,
    `--admin-password-file=${config}/password`,
  );
  test.after(async () => {
    pod.process.kill('SIGKILL');
    await pod.ended;
    for (const directory of [home, config]) rmSync(directory, { recursive: true });
  });
  await pod.until(/Listening for client/);
  mount('password', 'second');
  mount('live.cfg', '4lw.commands.whitelist=mntr,ruok\n');
  await waitFor('the word', WAIT_MS, async () => (await askWord(client, 'ruok')) === 'imok');
  await pod.until(/superDigest: changed/);
  assert.match(await succeed('reload', `${home}/conf/zoo.cfg`), /changed 0 settings\n$/);
});
