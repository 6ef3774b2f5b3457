/** Watches shared settings, or changes one of them. Usage: settings.mjs [KEY VALUE] */

import { connect, updateJson, watchValue } from '@zabra/client';

const [key, value] = process.argv.slice(2);
const zk = await connect(process.env.ZK_SERVERS ?? '127.0.0.1:2181', { renew: true });

if (key === undefined) {
  // Closing the client ends the loop.
  process.once('SIGINT', () => void zk.close());
  for await (const settings of watchValue(zk, '/examples/settings', JSON.parse)) {
    console.log(`Settings: ${JSON.stringify(settings ?? {})}`);
  }
} else {
  await updateJson(zk, '/examples/settings', (settings) => ({ ...settings, [key]: value }));
  await zk.close();
}
