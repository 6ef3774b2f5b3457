/** In Chromium: repeated failovers, a full disk, slow deletions, and the end of a session. */

import assert from 'node:assert/strict';
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, it, type TestContext } from 'node:test';
import { CREATOR_ALL_ACL, connect } from '@zabra/client';
import type { Browser, Page } from 'playwright-core';
import { type EnsembleOptions, PATIENT, SUPER_USER, TestEnsemble } from '../process/ensemble.ts';
import { askSrvr } from '../process/four-letter-word.ts';
import { dataOf, zabra } from '../process/recover-command.ts';
import type { ServerProcess } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { assertAccessible, launchBrowser, openPage } from './browser.ts';
import { ConsoleProcess } from './console-process.ts';

const THREE = { kinds: ['zabra', 'zabra', 'zabra'], extra: [...PATIENT, SUPER_USER] } as const;
let browser: Browser;

before(async () => {
  browser = await launchBrowser();
});
after(() => browser.close());

const addressOf = ({ clientPort }: ServerProcess): string => `127.0.0.1:${clientPort}`;
const press = (page: Page, name: string) =>
  page.getByRole('button', { name, exact: true }).last().click();

async function start(test: TestContext, options: EnsembleOptions, fragment: string) {
  const ensemble = await TestEnsemble.create(options);
  await ensemble.start();
  const history = `--history=${ensemble.directory}/s1/zoo.cfg`;
  const running = await ConsoleProcess.start(['--allow-edits', history, ensemble.connectString]);
  const page = await openPage(browser, running.url, fragment);
  test.after(async () => {
    await page.close();
    await running.stop();
    await ensemble.end();
  });
  return { ensemble, running, page };
}

async function signIn(page: Page, user: string, password: string): Promise<void> {
  await press(page, 'Sign in');
  await page.getByLabel('User').fill(user);
  await page.getByLabel('Password').fill(password);
  await page.keyboard.press('Enter');
  await page.getByText(`digest:${user}`).first().waitFor();
}

it('gives a row to each quick failover, and to the loss of the quorum', async (test) => {
  const { ensemble, page } = await start(test, THREE, '/ensemble');
  const rows = page.getByRole('region', { name: 'Timeline' }).locator('.timeline > li summary');
  const changes: string[] = [];
  for (let round = 0; round < 2; round++) {
    await page.getByText('3 of 3 serving').waitFor();
    const lost = await ensemble.leader();
    await lost.end('SIGKILL');
    const elected = await ensemble.leader();
    const change = `${addressOf(elected)}Became the leader after ${addressOf(lost)}`;
    await rows.filter({ hasText: change }).first().waitFor();
    changes.unshift(change);
    await page.getByText('2 of 3 serving').waitFor();
    if (round === 0) lost.start();
  }
  const last = await ensemble.leader();
  await last.end('SIGKILL');
  await page.getByRole('alert').first().getByText('No quorum: 1 of 3 members is up').waitFor();
  await rows.first().filter({ hasText: 'No leader followed' }).waitFor();
  const texts = await rows.allTextContents();
  for (const [index, expected] of [addressOf(last), ...changes].entries()) {
    assert.ok(texts[index]?.includes(expected), `${expected} in row ${index} of ${texts}`);
  }
});

it("names a follower's full disk", async (test) => {
  const { ensemble, page } = await start(test, THREE, '/ensemble');
  await page.getByText('3 of 3 serving').waitFor();
  const leader = await ensemble.leader();
  const full = ensemble.servers.find((server) => server !== leader) ?? assert.fail();
  // A restart begins a new log file with the next transaction.
  await full.end('SIGKILL');
  full.start();
  await full.waitUntilServing();
  const zxid = Number(await askSrvr(leader.clientPort, 'Zxid'));
  const links = Array.from({ length: 200 }, (_, n) => {
    return join(dataOf(full), `creating.log.${(zxid + n).toString(16)}`);
  });
  for (const link of links) symlinkSync('/dev/full', link);
  await using zk = await connect(addressOf(leader));
  await zk.create('/written');
  const cause = new RegExp(`${addressOf(full)}.*(?:disk is full|cannot write).*ENOSPC`);
  const alert = page.getByRole('alert').filter({ hasText: cause }).first();
  await alert.waitFor();
  assert.match((await zabra('status', addressOf(leader))).text, cause);
  for (const link of links) rmSync(link, { force: true });
  await alert.waitFor({ state: 'detached' });
  await page.getByText('3 of 3 serving').waitFor();
});

it('brings back all of a slow deletion, or says how to get what is missing', async (test) => {
  const environment = {
    NODE_OPTIONS: `--import=${import.meta.resolve('../process/clock-faults.js')}`,
  };
  const options = { kinds: ['zabra'], extra: [SUPER_USER], environment } as const;
  const { ensemble, running, page } = await start(test, options, '/tree');
  const auth = ['alice:pw', 'bob:pw'].map((login) => ({ scheme: 'digest', auth: login }));
  await using zk = await connect(ensemble.connectString, { auth });
  const slow = ['/slow', '/slow/a', '/slow/b', '/slow/c'];
  for (const path of [...slow, '/shared', '/clock']) await zk.create(path);
  for (const [index, login] of auth.entries()) {
    await using owner = await connect(ensemble.connectString, { auth: [login] });
    await owner.create(`/shared/${index}`, 'private', { acl: CREATOR_ALL_ACL });
  }
  for (const path of ['/slow/a', '/slow/b']) await zk.delete(path);
  process.kill(ensemble.servers[0]?.pid ?? assert.fail(), 'SIGUSR2');
  await waitFor('the next hour', 30_000, async () => {
    const { ctimeMs, mtimeMs } = await zk.setData('/clock', '');
    return mtimeMs - ctimeMs >= 3_600_000;
  });
  for (const path of ['/slow/c', '/slow', '/shared/0', '/shared/1', '/shared'])
    await zk.delete(path);
  const bringBack = async (path: string): Promise<void> => {
    const visitor = await running.visitor();
    await waitFor(
      'the log',
      30_000,
      async () => (await visitor.history(path))[0]?.kind === 'deleted',
    );
    await page.goto(`${running.url.origin}/#/history${path}`);
    await page
      .locator('.changes > li')
      .filter({ hasText: path })
      .first()
      .getByText('deleted')
      .click();
    await page.getByRole('button', { name: 'Bring it back' }).first().click();
  };

  await bringBack('/slow');
  await page.getByText('This leaves out 2 deletions by the same session').waitFor();
  await press(page, 'Look further back');
  await press(page, 'Restore 4 znodes');
  await page.getByText('Created 4 znodes').waitFor();
  await press(page, 'Close');
  for (const path of slow) assert.notEqual(await zk.exists(path), null);

  await signIn(page, 'alice', 'pw');
  await bringBack('/shared');
  await page.getByText(/Nothing was written.*sign in as a super user/).waitFor();
  assert.equal(await zk.exists('/shared'), null);
  await press(page, 'Cancel');
  await press(page, 'Sign out');
  await signIn(page, 'super', 'a long password');
  await bringBack('/shared');
  await press(page, 'Restore 3 znodes');
  await page.getByText('Created 3 znodes').waitFor();
  assert.equal((await zk.getChildren('/shared')).children.length, 2);
});

it('does not take ephemerals that the servers hide for none', async (test) => {
  const { ensemble, page } = await start(test, THREE, '/tree');
  const auth = [{ scheme: 'digest', auth: 'billing:secret' }];
  await using holder = await connect(ensemble.connectString, { auth });
  await holder.create('/billing', '', { acl: [{ scheme: 'auth', id: '', perms: 31 }] });
  await holder.create('/billing/lock-', '', { ephemeral: true, sequential: true });
  await signIn(page, 'super', 'a long password');
  await page.getByRole('navigation').getByRole('link', { name: 'Clients' }).click();
  const note = /There may be more ephemerals/;
  await page.getByText(note).nth(1).waitFor();
  assert.equal(await page.getByText('No client holds a lock').count(), 0);
  const rows = page.getByRole('region', { name: 'Sessions', exact: true }).getByRole('row');
  assert.equal(await rows.locator('td:last-child').filter({ hasText: /^0$/ }).count(), 0);
  await rows.getByRole('button').first().click();
  await page.getByRole('dialog').getByText(note).waitFor();
  assert.equal(await page.getByText('Ephemerals (0)').count(), 0);
});

it('ends a session for a super user, and tells anyone else why not', async (test) => {
  const { ensemble, page } = await start(test, THREE, '/tree');
  await using victim = await connect(ensemble.connectString, { renew: false });
  await victim.create('/held', '', { ephemeral: true });
  await page.getByRole('navigation').getByRole('link', { name: 'Clients' }).click();
  const confirm = async (): Promise<void> => {
    const rows = page.getByRole('region', { name: 'Sessions', exact: true }).getByRole('row');
    const owns = page.locator('td:last-child').filter({ hasText: /^1$/ });
    await rows.filter({ has: owns }).getByRole('button').click();
    await page.getByRole('dialog').getByRole('link', { name: '/held' }).waitFor();
    await press(page, 'End session…');
    await press(page, 'End this session');
  };
  await confirm();
  await page.getByText('only a super user may do this').waitFor();
  await assertAccessible(page);
  await press(page, 'Close');
  await victim.setData('/held', 'alive');
  await signIn(page, 'super', 'a long password');
  await confirm();
  await page.getByText('The session has ended').waitFor();
  await waitFor('the expiry', 30_000, () => victim.state === 'EXPIRED');
  await using other = await connect(ensemble.connectString);
  await other.sync();
  assert.equal(await other.exists('/held'), null);
});
