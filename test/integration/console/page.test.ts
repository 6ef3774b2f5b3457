/** The console's page in Chromium, against three real servers, as an operator would use it. */

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, it } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import { acquireLock, connect, ensurePath, getText, type ZooKeeperClient } from '@zabra/client';
import type { Browser, Page } from 'playwright-core';
import { PATIENT, TestEnsemble } from '../process/ensemble.ts';
import { CACHE, ROOT, SHORT_LIVED_JVM } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { assertAccessible, launchBrowser, openPage } from './browser.ts';
import { ConsoleProcess } from './console-process.ts';

const faults: string[] = [];
let ensemble: TestEnsemble;
let running: ConsoleProcess;
let browser: Browser;
let zk: ZooKeeperClient;

const open = (fragment: string): Promise<Page> => openPage(browser, running.url, fragment, faults);
const press = (page: Page, name: string) =>
  page.getByRole('button', { name, exact: true }).last().click();
const card = (page: Page, name: string) => page.getByRole('region', { name, exact: true });

before(async () => {
  const extra = [...PATIENT, '4lw.commands.whitelist=*,topp', 'audit.enable=true'];
  ensemble = await TestEnsemble.create({ kinds: ['zabra', 'zabra', 'zabra'], extra });
  await ensemble.start();
  const homes = [1, 2, 3].map((sid) => join(ensemble.directory, `s${sid}`));
  const logs = homes.map((home) => `--audit-log=${home}/log`);
  running = await ConsoleProcess.start([
    '--allow-edits',
    `--history=${homes[0]}/zoo.cfg`,
    ...logs,
    ensemble.connectString,
  ]);
  browser = await launchBrowser();
  zk = await connect(ensemble.connectString, { auth: [{ scheme: 'digest', auth: 'deploy:pw' }] });
});

afterEach(async () => {
  for (const context of browser.contexts()) await context.close();
  assert.deepEqual(faults.splice(0), []);
});

after(async () => {
  zk.abandon();
  await browser.close();
  await running.stop();
  await ensemble.end();
});

it('asks for the token, keeps the link, and removes the token from the address', async () => {
  await zk.create('/a b#?%', 'found');
  const bare = new URL('/', running.url);
  const page = await openPage(browser, bare, '/tree/a%20b%23%3F%25', faults);
  await page.getByLabel('Token').fill(running.url.searchParams.get('token') ?? '');
  await assertAccessible(page);
  await page.keyboard.press('Enter');
  await page.getByText('found').waitFor();
  assert.equal(page.url(), `${bare.href}#/tree/a%20b%23%3F%25`);
  await page.reload();
  await page.getByText('found').waitFor();
  await zk.setData('/a b#?%', 'changed elsewhere');
  await page.getByText('changed elsewhere').waitFor();
});

it('shows markup in names and data as text', async () => {
  const markup = '<img src=x onerror=alert(1)><script>alert(2)';
  await ensurePath(zk, '/markup');
  await zk.create(`/markup/${markup}`, JSON.stringify({ [markup]: markup }), { ephemeral: true });
  const page = await open('/tree/markup');
  await card(page, 'Children').getByText(markup).click();
  await card(page, 'Data').getByText(markup).first().waitFor();
  await assertAccessible(page);
  await press(page, 'Search');
  await page.getByLabel('Text to find').fill('ONERROR');
  await page.keyboard.press('Enter');
  await page.getByRole('dialog').getByRole('link', { name: markup }).waitFor();
  await assertAccessible(page);
  await page.goto(`${new URL('/', running.url)}#/history/markup`);
  await page.getByText(markup).click();
  await page.locator('ins').getByText(markup).waitFor();
  assert.equal(await page.locator('main img, main script').count(), 0);
});

it('keeps 64-bit numbers and the compression through an edit by keyboard', async () => {
  const json = '{"id":9223372036854775807,"rate":1.10,"on":false}';
  await zk.create('/numbers', gzipSync(json));
  const page = await open('/tree/numbers');
  await page.getByText('9223372036854775807').waitFor();
  await page.getByRole('button', { name: 'Edit' }).press('Enter');
  await page.keyboard.press('Control+End');
  for (const key of ['ArrowLeft', 'ArrowLeft', ...Array<string>(5).fill('Backspace')])
    await page.keyboard.press(key);
  await page.keyboard.type('true');
  await assertAccessible(page);
  await page.getByRole('button', { name: 'Review changes' }).press('Enter');
  assert.deepEqual(await page.locator('del, ins').allTextContents(), [
    '-  "on": false',
    '+  "on": true',
  ]);
  await page.getByRole('button', { name: 'Save' }).click({ trial: true });
  await page.keyboard.press('Enter');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await zk.sync();
  const { data } = await zk.getData('/numbers');
  assert.equal(gunzipSync(data ?? '').toString(), json.replace('false', 'true'));
});

it('refuses to expand a value past the limit, and reports the refusal', async () => {
  await zk.create('/bomb', gzipSync(Buffer.alloc(100 << 20)));
  const page = await open('/tree/bomb');
  await page
    .getByText('Cannot decompress this gzip value: it expands to more than 8.0 MiB')
    .waitFor();
});

it('saves the first of two conflicting edits, and keeps the second as a draft', async () => {
  await zk.create('/shared', 'original');
  const pages = [await open('/tree/shared'), await open('/tree/shared')] as const;
  for (const [index, page] of pages.entries()) {
    await press(page, 'Edit');
    await page.getByRole('textbox', { name: 'Data' }).fill(`edit ${index}`);
    await press(page, 'Review changes');
  }
  const [first, second] = pages;
  await press(first, 'Save');
  await card(second, 'Data').locator('pre').first().getByText('edit 0').waitFor();
  await second.getByRole('button', { name: 'Save' }).click({ trial: true });
  await second.getByRole('button', { name: 'Save' }).focus();
  await second.keyboard.down('Enter');
  await second.getByText('Your edit was not saved').waitFor();
  // Simulate key auto-repeat.
  await second.keyboard.down('Enter');
  await second.keyboard.up('Enter');
  assert.deepEqual(await second.locator('ins').allTextContents(), ['+edit 0', '+edit 1']);
  await assertAccessible(second);
  await zk.sync();
  assert.equal(await getText(zk, '/shared'), 'edit 0');
  await second.keyboard.press('Enter');
  await press(second, 'Review changes');
  await press(second, 'Replace version 1');
  await waitFor('the second edit', 30_000, async () => (await getText(zk, '/shared')) === 'edit 1');
});

it('takes a double-click or a double key press as one confirmation', async () => {
  await ensurePath(zk, '/twice/a');
  const page = await open('/tree/twice');
  const button = (name: RegExp) => page.getByRole('dialog').getByRole('button', { name });
  await press(page, 'Delete');
  await button(/^Delete 2 znodes/).click({ trial: true });
  await zk.create('/twice/b');
  // The page's clock stands still, so that a slow machine still counts as a quick visitor.
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(3_600_000);
  await button(/^Delete 2 znodes/).click();
  await waitFor('the new count', 30_000, async () => {
    await page.clock.runFor(20);
    return button(/^Delete 3 znodes/).isVisible();
  });
  // The second click comes soon after the button is back, and a key press follows it.
  await page.clock.runFor(100);
  await button(/^Delete 3 znodes/).dispatchEvent('click', { detail: 2 });
  await button(/^Delete 3 znodes/).press('Enter');
  await button(/^Cancel/).dispatchEvent('click', { detail: 2 });
  await page.clock.resume();
  await button(/^Delete 3 znodes/).click({ trial: true });
  await zk.sync();
  assert.equal((await zk.getChildren('/twice')).children.length, 2);
  await button(/^Delete 3 znodes/).click();
  await waitFor('the deletion', 30_000, async () => (await zk.exists('/twice')) === null);
});

it('asks before the Back button discards a draft', async () => {
  await zk.create('/draft', 'original');
  const page = await open('/tree');
  await page.getByRole('link', { name: 'draft' }).click();
  await press(page, 'Edit');
  await page.getByRole('textbox', { name: 'Data' }).fill('unsaved');
  page.removeAllListeners('dialog');
  const question = page.waitForEvent('dialog');
  await page.evaluate('history.back()');
  await (await question).dismiss();
  await page.waitForURL(/#\/tree\/draft$/);
  assert.equal(await page.getByRole('textbox', { name: 'Data' }).inputValue(), 'unsaved');
  await press(page, 'Cancel');
  // A saved draft must not trigger a confirmation dialog, which the browser would dismiss.
  await press(page, 'New child');
  await page.getByRole('textbox', { name: 'Name' }).fill('child');
  await page.getByRole('textbox', { name: 'Data' }).fill('saved');
  await press(page, 'Create');
  await card(page, 'Data').locator('pre').first().getByText('saved').waitFor();
});

it('deletes a subtree after showing its size, and restores it', async () => {
  await zk.create('/app', 'top');
  await zk.create('/app/deep');
  await Promise.all(Array.from({ length: 500 }, (_, n) => zk.create(`/app/deep/${n}`, `v${n}`)));
  const page = await open('/tree/app');
  await press(page, 'Delete');
  await page.getByText('This deletes 502 znodes').waitFor();
  await assertAccessible(page);
  await press(page, 'Delete 502 znodes');
  await page.waitForURL(/#\/tree$/);
  await zk.sync();
  assert.equal(await zk.exists('/app'), null);
  const visitor = await running.visitor();
  await waitFor('the log', 30_000, async () => (await visitor.history('/app'))[0]?.path === '/app');
  await page.getByRole('navigation').getByRole('link', { name: 'History' }).click();
  await page.getByText('after 501 deletions below it').click();
  await assertAccessible(page);
  await press(page, 'Bring it back');
  await press(page, 'Restore 502 znodes');
  await page.getByText('Created 502 znodes').waitFor();
  await press(page, 'Close');
  await page.locator('.changes > li').first().getByText('created').waitFor();
  await zk.sync();
  assert.equal(await getText(zk, '/app'), 'top');
  for (let n = 0; n < 500; n++) assert.equal(await getText(zk, `/app/deep/${n}`), `v${n}`);
});

it('names the user of a change, and exports and imports a subtree', async () => {
  await zk.create('/owned', 'one');
  const page = await open('/history/owned');
  await page.getByText(/\bdeploy\b/).waitFor();
  await page.goto(`${new URL('/', running.url)}#/tree/owned`);
  const download = page.waitForEvent('download');
  await press(page, 'Export');
  const buffer = readFileSync(await (await download).path());
  await zk.setData('/owned', 'two');
  await page
    .locator('input[type=file]')
    .setInputFiles({ name: 'owned.yaml', mimeType: 'text/yaml', buffer });
  await press(page, 'Import 1 znode');
  await card(page, 'Data').getByText('one', { exact: true }).waitFor();
});

it('opens a protected znode after a sign-in', async () => {
  await zk.create('/private', 'for deploy', { acl: [{ scheme: 'auth', id: '', perms: 31 }] });
  const page = await open('/tree/private');
  await page.getByText('its ACL forbids it').waitFor();
  await press(page, 'Sign in');
  await page.getByLabel('User').fill('deploy');
  await page.getByLabel('Password').fill('pw');
  await assertAccessible(page);
  await page.keyboard.press('Enter');
  await page.getByText('for deploy').waitFor();
  await press(page, 'Sign out');
  await page.getByText('its ACL forbids it').waitFor();
});

it('finds who holds a Curator lock or semaphore, and who waits', async (test) => {
  const jars = `${ensemble.directory}:${CACHE}/curator-5.9.0/lib/*`;
  execFileSync('javac', [
    '-d',
    ensemble.directory,
    '-cp',
    jars,
    join(ROOT, 'test/integration/console/HoldLock.java'),
  ]);
  const holder = spawn(
    'java',
    [...SHORT_LIVED_JVM, '-cp', jars, 'HoldLock', ensemble.connectString, '/locks/report'],
    { stdio: ['pipe', 'pipe', 'ignore'] },
  );
  test.after(() => holder.kill('SIGKILL'));
  const [session] = await once(holder.stdout, 'data');
  const waiting = acquireLock(zk, '/locks/report', { data: 'the waiter' });
  const words = ensemble.servers.map(({ clientPort }) => {
    return execFileSync(join(ROOT, 'bin/zabra'), ['word', 'cons', `127.0.0.1:${clientPort}`]);
  });
  const address = new RegExp(` /([\\d.:]+).*sid=${String(session).trim()},`).exec(
    words.join(''),
  )?.[1];
  const page = await open('/clients');
  const rows = card(page, 'Locks and elections').getByRole('row');
  await rows
    .filter({ hasText: 'holds' })
    .getByText(address ?? assert.fail('no address'))
    .first()
    .waitFor();
  await rows.filter({ hasText: 'waits' }).getByText('the waiter').waitFor();
  // Curator's waiter has created a lease too, but that is not valid yet.
  const pool = page.getByLabel('Contenders for /pool').getByRole('row');
  await waitFor('the semaphore', 60_000, async () => {
    const texts = (await pool.allTextContents()).slice(1).join('\n');
    const { children } = await zk.getChildren('/pool/leases');
    const isShown = /^holds.*first lease.*\nholds.*second lease.*\nwaits.*$/.test(texts);
    return (children.length === 3 && isShown) || assert.fail(texts);
  });
  await assertAccessible(page);
  await card(page, 'Sessions')
    .getByRole('row')
    .filter({ hasText: address ?? '' })
    .getByRole('button')
    .click();
  await page.getByRole('dialog').getByRole('link', { name: '/locks/report/_c_' }).waitFor();
  holder.stdin.end();
  await (await waiting).release();
});

it('identifies the client that floods the server', async () => {
  await zk.create('/hot');
  const auth = [{ scheme: 'digest', auth: 'flooder:pw' }];
  const flooder = await connect(ensemble.connectString, { auth });
  const over = new AbortController();
  const flood = (async () => {
    while (!over.signal.aborted) await flooder.getData('/hot');
  })();
  try {
    const page = await open('/clients');
    const first = card(page, 'Busiest clients').getByRole('row').nth(1);
    await first.filter({ hasText: 'digest:flooder' }).getByText('getData /hot').waitFor();
  } finally {
    over.abort();
    await flood;
    await flooder.close();
  }
});

it('shows a leader failure on the timeline, and works without a quorum', async () => {
  const page = await open('/ensemble');
  await page.getByText('3 of 3 serving').waitFor();
  const leader = await ensemble.leader();
  await leader.end('SIGKILL');
  const events = card(page, 'Timeline').locator('li.event');
  const attached = { state: 'attached' } as const;
  // The poll that overlaps with the kill shows only that the leader has stopped answering.
  await events
    .filter({ hasText: `:${leader.clientPort}` })
    .getByText(/^(The leader stopped serving|Does not serve):/)
    .waitFor(attached);
  await events
    .getByText(/^Left its leader: ./)
    .first()
    .waitFor(attached);
  await events
    .getByText(/^Serves as the leader of epoch/)
    .first()
    .waitFor(attached);
  await assertAccessible(page);
  const successor = await ensemble.leader();
  await ensemble.servers.find((one) => one.running && one !== successor)?.end('SIGKILL');
  await page.reload();
  await page.getByText('0 of 3 serving').waitFor();
  await events
    .filter({ hasText: `:${successor.clientPort}` })
    .getByText(/^Stepped down as leader: ./)
    .waitFor(attached);
  await page.getByRole('link', { name: 'Tree' }).click();
  await page.getByText('Cannot reach a server that is serving clients').first().waitFor();
});
