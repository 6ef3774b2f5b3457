/** Our client for frozen-server.test.ts. Arguments: HOST:PORT TIMEOUT_MS idle|busy */

import { connect } from '@zabra/client';

const [hosts = '', timeoutMs, load] = process.argv.slice(2);
const zk = await connect(hosts, { sessionTimeoutMs: Number(timeoutMs) });
process.stdout.write('ready\n');
setInterval(() => load === 'busy' && void zk.exists('/').catch(() => undefined), 1000);
