/** A work queue that reassigns a job if its worker dies. Usage: jobs.mjs [JOB...] */

import { setTimeout as sleep } from 'node:timers/promises';
import { connect, enqueue, HoldLostError, withItem } from '@zabra/client';

const jobs = process.argv.slice(2);
const zk = await connect(process.env.ZK_SERVERS ?? '127.0.0.1:2181', { renew: true });
const stop = new AbortController();
process.once('SIGINT', () => stop.abort());

/** Processes one job. A job may be delivered more than once, so this must be idempotent. */
async function run(data) {
  const job = Buffer.from(data).toString();
  console.log(`Starting ${job}`);
  await sleep(500);
  return job;
}

for (const job of jobs) await enqueue(zk, '/examples/jobs', job);
while (jobs.length === 0 && !stop.signal.aborted) {
  try {
    console.log(`Done with ${await withItem(zk, '/examples/jobs', run, { signal: stop.signal })}`);
  } catch (error) {
    if (error instanceof HoldLostError) console.log(error.message);
    else if (!stop.signal.aborted) throw error;
  }
}
await zk.close();
