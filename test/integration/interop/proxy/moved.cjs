/** Writes a znode under a watch of node-zookeeper-client. See proxy-clients.test.ts. */
'use strict';

const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');
const { promisify } = require('node:util');
const zookeeper = require('node-zookeeper-client');

async function main(hosts, path) {
  const zk = zookeeper.createClient(hosts);
  let [changes, failures, writes, cached, isOver] = [0, 0, 0, -1, false];
  zk.connect();
  await once(zk, 'connected');
  zk.on('state', () => changes++);
  await promisify(zk.create).call(zk, path);
  const watch = () => zk.exists(path, watch, (_, stat) => (cached = stat?.version ?? -1));
  watch();
  process.stdin.once('data', () => (isOver = true));
  console.log('ready');
  const write = () => promisify(zk.setData).call(zk, path, Buffer.alloc(1), writes);
  do {
    await write().then(
      () => writes++,
      () => failures++,
    );
  } while (await sleep(10, !isOver));
  const isCached = () => cached === writes;
  for (let tries = 0; tries < 100 && !isCached(); tries++) await sleep(50);
  console.log([changes, failures, writes, Math.abs(cached - writes)].join(' '));
}

main(...process.argv.slice(2)).catch(console.error);
