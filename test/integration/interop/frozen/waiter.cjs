/**
 * The client of frozen-server.test.ts with node-zookeeper-client.
 * Arguments: HOST:PORT TIMEOUT_MS idle|busy
 */

const zookeeper = require('node-zookeeper-client');

const [hosts, timeoutMs, load] = process.argv.slice(2);
const zk = zookeeper.createClient(hosts, { sessionTimeout: Number(timeoutMs) });
zk.once('connected', () => console.log('ready'));
zk.connect();
if (load === 'busy') setInterval(() => zk.exists('/', () => undefined), 1000);
