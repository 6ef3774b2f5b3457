/**
 * Takes the pictures of docs/guides/console.md from a local ensemble with example data.
 *
 *   node test/dist/integration/console/pictures.js [DIRECTORY]
 *
 * With a directory, it writes them there, and adds the dialogs and a narrow window.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { acquireLock, connect, deleteRecursive, ensurePath } from '@zabra/client';
import { PATIENT, TestEnsemble } from '../process/ensemble.ts';
import { ROOT } from '../process/server-process.ts';
import { stoppedBy } from '../process/test-disk.ts';
import { launchBrowser, openPage } from './browser.ts';
import { ConsoleProcess } from './console-process.ts';

const [extraDirectory] = process.argv.slice(2);
const CHART_MS = 20_000;
const SETTLE_MS = 1500;
const configOf = (timeoutMs: number): string =>
  `{"version":7,"account":9007199254740993,"currency":"EUR","timeoutMs":${timeoutMs},` +
  '"providers":["card","sepa"],"limits":{"daily":25000,"enabled":true}}';

const login = (servers: string, user: string) =>
  connect(servers, { auth: [{ scheme: 'digest', auth: `${user}:pw` }] });

async function addExamples(servers: string, signal: AbortSignal): Promise<void> {
  const [deploy, billing, worker] = await Promise.all([
    login(servers, 'deploy'),
    login(servers, 'billing'),
    login(servers, 'worker'),
  ]);
  for (const name of ['checkout', 'inventory', 'mail', 'payments', 'search', 'shipping']) {
    await ensurePath(deploy, '/services/config');
    await deploy.create(`/services/config/${name}`, configOf(3000));
  }
  await deploy.create('/services/config/vault', 'x', {
    acl: [{ scheme: 'auth', id: '', perms: 31 }],
  });
  for (const name of ['eu', 'us', 'asia']) await ensurePath(deploy, `/services/routes/${name}`);
  await deleteRecursive(worker, '/services/routes');
  await deploy.setData('/services/config/payments', configOf(30));
  await acquireLock(billing, '/locks/invoices', { data: 'billing-0' });
  acquireLock(worker, '/locks/invoices', { data: 'worker-3', signal }).catch(() => {});
  await deploy.create('/jobs');
  const offsets = '/consumers/settlement-reconciliation/offsets/payments-eu-west/17';
  await ensurePath(worker, offsets);
  const repeat = async (work: () => Promise<unknown>, everyMs: number): Promise<void> => {
    while (!signal.aborted) {
      await work().catch(() => {});
      await pause(everyMs * (1.5 + Math.sin(performance.now() / 3000)));
    }
  };
  void repeat(() => billing.getData('/services/config/payments'), 1);
  void repeat(() => worker.create('/jobs/job-', 'x', { sequential: true }), 8);
  void repeat(() => worker.getData(offsets), 20);
  void repeat(() => deploy.getChildren('/services/config'), 30);
  signal.addEventListener('abort', () => [deploy, billing, worker].map((zk) => zk.abandon()));
}

async function takePictures(url: URL, member: string): Promise<void> {
  const browser = await launchBrowser();
  const take = async (name: string, fragment: string, clicks: string[] = [], width = 1280) => {
    const colorScheme = /tree|clients/.test(name) ? 'dark' : 'light';
    const page = await openPage(browser, url, fragment, [], {
      colorScheme,
      viewport: { width, height: 800 },
    });
    for (const text of clicks) await page.getByText(text, { exact: true }).first().click();
    if (fragment.startsWith('/ensemble')) await page.getByText('Slow disk').waitFor();
    await pause(SETTLE_MS);
    await page.locator('.loading').last().waitFor({ state: 'detached' });
    await page.screenshot({
      fullPage: fragment.startsWith('/ensemble'),
      path: join(extraDirectory ?? join(ROOT, 'docs/images'), `console-${name}.png`),
    });
    await page.close();
  };
  try {
    await take('ensemble', '/ensemble');
    await take('member', `/ensemble/${member}`);
    await take('tree', '/tree/services/config/payments');
    await take('clients', '/clients');
    await take('history', '/history/services', ['changed']);
    if (extraDirectory === undefined) return;
    await take('edit', '/tree/services/config/payments', ['Edit']);
    await take('restore', '/history/services', ['deleted', 'Bring it back']);
    await take('narrow', '/tree/locks/invoices', [], 400);
    await take('undo', '/history/services', ['changed', 'Undo this change'], 400);
    await take('narrow-ensemble', '/ensemble', [], 400);
    await take('narrow-member', `/ensemble/${member}`, [], 400);
    await take('narrow-clients', '/clients', [], 400);
    await take('narrow-history', '/history/services', ['changed'], 400);
  } finally {
    await browser.close();
  }
}

const extra = [...PATIENT, '4lw.commands.whitelist=*,topp', 'audit.enable=true'];
await TestEnsemble.run({ kinds: ['zabra', 'zabra', 'zabra'], extra }, async (ensemble) => {
  const diskOf = (port: number): string => `${ensemble.directory}/disk-${port}`;
  for (const { environment, clientPort } of ensemble.servers) {
    Object.assign(environment, stoppedBy(diskOf(clientPort)));
  }
  await ensemble.start();
  const servers = ensemble.connectString;
  const logs = [1, 2, 3].map((sid) => `--audit-log=${ensemble.directory}/s${sid}/log`);
  const history = `--history=${ensemble.directory}/s1/zoo.cfg`;
  const running = await ConsoleProcess.start(['--allow-edits', history, ...logs, servers]);
  const over = new AbortController();
  try {
    await addExamples(servers, over.signal);
    await pause(CHART_MS);
    const leader = await ensemble.leader();
    await leader.end('SIGKILL');
    await pause(SETTLE_MS * 2);
    leader.start();
    writeFileSync(diskOf(leader.clientPort), '60');
    await pause(CHART_MS);
    await takePictures(running.url, `127.0.0.1:${leader.clientPort}`);
  } finally {
    over.abort();
    await running.stop();
  }
});
