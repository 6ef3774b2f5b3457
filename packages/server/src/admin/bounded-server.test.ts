/**
 * Tests request deadlines and exceptions in handlers. Like the AdminServer, the server under test
 * gets its connections from another listener.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import { after, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { allowUpload, boundedServer } from './bounded-server.ts';

const REQUEST_MS = 400;
const DEADLINE = { timeout: 20_000 };

const errors: string[] = [];
const limits = { requestMsMax: REQUEST_MS, stillMsMax: 60_000 };
const http = boundedServer(
  { ...limits, onError: (message) => errors.push(message) },
  async (request, response) => {
    if (request.url === '/broken') throw new RangeError('Invalid string length');
    if (request.url === '/upload') allowUpload(request);
    if (request.url === '/slow') await sleep(3 * REQUEST_MS);
    const body = request.url === '/refused' ? '' : await text(request);
    response.end(`got ${body.length}`);
  },
);
const listener = net.createServer((socket) => http.emit('connection', socket));
await once(listener.listen(0, '127.0.0.1'), 'listening');
after(() => listener.close());

/** Sends the text, then a byte every 20 ms; returns all answers once the server has closed. */
async function trickle(first: string, count = Number.POSITIVE_INFINITY): Promise<string> {
  const socket = net.connect((listener.address() as net.AddressInfo).port, '127.0.0.1');
  let answers = '';
  socket.on('data', (chunk) => (answers += chunk)).on('error', () => {});
  socket.write(first);
  for (let sent = 0; !socket.closed; sent++) {
    await sleep(20);
    if (sent < count && socket.writable) socket.write('x');
  }
  return answers;
}

function post(path: string, length: number, connection = 'keep-alive'): string {
  const headers = `Host: a\r\nContent-Length: ${length}\r\nConnection: ${connection}`;
  return `POST ${path} HTTP/1.1\r\n${headers}\r\n\r\n`;
}

describe('a bounded server', { concurrency: true }, () => {
  const UNFINISHED = 'GET / HTTP/1.1\r\nHost: a\r\nX: ';
  for (const [name, first, answerCount] of [
    ['headers that never end', UNFINISHED, 0],
    ['a body that never ends', post('/', 1e6), 0],
    ['the body of a refused request that never ends', post('/refused', 1e6), 1],
    ['a second request that never ends', post('/', 0) + UNFINISHED, 1],
  ] as const) {
    it(`closes a connection with ${name}`, DEADLINE, async () => {
      assert.equal((await trickle(first)).split('got ').length - 1, answerCount);
    });
  }

  it('closes a silent connection', DEADLINE, async () => {
    assert.equal(await trickle('', 0), '');
  });

  it('lets an allowed upload take longer than the deadline', DEADLINE, async () => {
    assert.match(await trickle(post('/upload', 60, 'close'), 60), /got 60$/);
  });

  it('lets a response take longer than the deadline', DEADLINE, async () => {
    assert.match(await trickle(post('/slow', 0, 'close'), 0), /got 0$/);
  });

  it('answers 500 to a request that fails, and the next one as usual', DEADLINE, async () => {
    const answers = await trickle(post('/broken', 0) + post('/', 0, 'close'), 0);
    assert.match(answers, /^HTTP\/1\.1 500 [^]*HTTP\/1\.1 200 /);
    assert.deepEqual(errors, ['Cannot answer an HTTP request: RangeError: Invalid string length']);
  });
});
