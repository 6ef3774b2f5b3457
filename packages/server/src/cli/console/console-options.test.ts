/** The options that `zabra console` accepts and refuses. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { makeDirectory } from '../../host/program.test-kit.ts';
import { type ConsoleFlags, consoleOptions } from './console-options.ts';

const DEFAULTS = { auth: [], auditLog: [], admin: [], listen: '127.0.0.1:2180', adminPort: '8080' };
const optionsOf = (flags: Partial<ConsoleFlags>, servers = '127.0.0.1:1') =>
  consoleOptions(servers, { ...DEFAULTS, ...flags });

it('is read-only, on the loopback address, with a new token', () => {
  const { allowsEdits, host, token } = optionsOf({});
  assert.deepEqual([allowsEdits, host], [false, '127.0.0.1']);
  assert.ok(token.length >= 24 && token !== optionsOf({}).token);
});

it('refuses plain HTTP on a network, and settings that would have no effect', () => {
  const cases: readonly (readonly [Partial<ConsoleFlags>, RegExp])[] = [
    [{ listen: '0.0.0.0:2180' }, /--tls-cert/],
    [{ listen: '[::]:2180', url: 'https://zk.example.com' }, /--tls-cert/],
    [{ listen: '127.example.com:2180' }, /--tls-cert/],
    [{ url: 'http://zk.example.com' }, /--behind-proxy/],
    [{ listen: '0.0.0.0:2180', behindProxy: true }, /add --url/],
    [{ url: 'zk.example.com', behindProxy: true }, /expected an address/],
    [{ listen: '2180' }, /host:port/],
    [{ tlsCert: 'cert.pem' }, /--tls-key/],
    [{ admin: ['digest:alice:password'] }, /HASH/],
    [{ admin: ['ip:127.0.0.1'] }, /sasl:USER/],
    [{ auditLog: ['audit.log'] }, /add --history/],
    [{ history: '/no/such/directory' }, /no such file/],
  ];
  for (const [flags, message] of cases) assert.throws(() => optionsOf(flags), message);
  assert.throws(() => optionsOf({}, '127.0.0.1:1/app'), /whole tree/);
});

it('reads a token file as editors save it, and refuses a short token', (test) => {
  const directory = makeDirectory();
  test.after(() => fs.rmSync(directory, { recursive: true }));
  const tokenFile = path.join(directory, 'token');
  fs.writeFileSync(tokenFile, '\ufeff0123456789abcdef\r\n');
  assert.equal(optionsOf({ tokenFile }).token, '0123456789abcdef');
  fs.writeFileSync(tokenFile, '\n');
  assert.throws(() => optionsOf({ tokenFile }), /16 to 1000/);
});
