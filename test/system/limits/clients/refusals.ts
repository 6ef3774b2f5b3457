/** The scenario of clients.test.ts for our own client. */

import { once } from 'node:events';
import { connect } from '@zabra/client';
import { isAccepted } from '../filling.ts';

const [hosts = '', path = ''] = process.argv.slice(2);
const zk = await connect(hosts, { sessionTimeoutMs: 40_000 });
let lossCount = 0;
zk.onState((state) => {
  if (state !== 'CONNECTED') lossCount++;
});

async function refused(fact: string, request: Promise<unknown>): Promise<void> {
  if (!(await isAccepted(request))) console.log(`ok ${fact}`);
}

async function watchMany(): Promise<void> {
  for (let index = 0; index < 200; index++) {
    await zk.exists(`${path}-w${index}`, { watch: () => undefined });
  }
}

await zk.create(`${path}-e`, 'x', { ephemeral: true });
await refused('create', zk.create(path, 'x'));
await refused('setData', zk.setData(`${path}-e`, 'longer'));
await refused('multi', zk.multi([{ op: 'create', path }]));
await refused('watch', watchMany());
await zk.delete(`${path}-e`);
console.log('ask room');
await once(process.stdin, 'data');
process.stdin.destroy();
await zk.create(path, 'x');
if (lossCount === 0) console.log('ok done');
await zk.close();
