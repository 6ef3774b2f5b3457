/** Elects a leader among several processes, each of which prints it. Usage: leader.mjs NAME */

import { once } from 'node:events';
import { connect, HoldLostError, lead, watchLeader } from '@zabra/client';

const [id = `process ${process.pid}`] = process.argv.slice(2);
const zk = await connect(process.env.ZK_SERVERS ?? '127.0.0.1:2181', { renew: true });
const stop = new AbortController();
process.once('SIGINT', () => stop.abort());

async function campaign() {
  while (!stop.signal.aborted) {
    try {
      await lead(zk, '/examples/leader', schedule, { id, signal: stop.signal });
    } catch (error) {
      if (error instanceof HoldLostError) console.log(error.message);
      else if (!stop.signal.aborted) throw error;
    }
  }
  await zk.close();
}

/** The leader's work must stop when `lost` is aborted. */
async function schedule(lost) {
  console.log('I lead');
  const over = AbortSignal.any([lost, stop.signal]);
  if (!over.aborted) await once(over, 'abort');
}

async function observe() {
  for await (const leader of watchLeader(zk, '/examples/leader')) console.log(`Leader: ${leader}`);
}

await Promise.all([campaign(), observe()]);
