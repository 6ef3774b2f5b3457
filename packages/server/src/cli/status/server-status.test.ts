/** Tests that `zkServer.sh status` finds the client port in every valid zoo.cfg. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { makeDirectory } from '../../host/program.test-kit.ts';
import { findClients } from './server-status.ts';

let root = '';
beforeEach(() => {
  root = makeDirectory();
});
afterEach(() => fs.rmSync(root, { recursive: true }));

const PLAIN = { host: 'localhost', port: 2181, isSecure: false };
const LIMITS = 'initLimit=10\nsyncLimit=5\n';
const SERVERS = 'server.1=a:1:2;2181 \t\nserver.2=b:1:2;2182\n';
const DYNAMIC = 'Client port not found in static config file. Looking in dynamic config file.';

type Found = ReturnType<typeof findClients>;
interface Row {
  readonly name: string;
  /** The zoo.cfg text after the dataDir line. ROOT is replaced by that directory. */
  readonly text: string;
  readonly found: Found;
  readonly says?: readonly string[];
}

const ROWS: readonly Row[] = [
  { name: 'an equals sign', text: 'clientPort=2181', found: PLAIN },
  { name: 'a colon', text: 'clientPort: 2181', found: PLAIN },
  { name: 'a blank', text: 'clientPort 2181', found: PLAIN },
  { name: 'lines of Windows', text: 'tickTime=2000\r\nclientPort=2181\r\n', found: PLAIN },
  { name: 'a continued line', text: 'clientPort=\\\n  2181', found: PLAIN },
  { name: 'two lines', text: 'clientPort=1\nclientPort=2181', found: PLAIN },
  {
    name: 'an address of IPv6',
    text: 'clientPort=2181\nclientPortAddress=::1',
    found: { ...PLAIN, host: '::1' },
  },
  { name: 'every address', text: 'clientPort=2181\nclientPortAddress=::', found: PLAIN },
  { name: 'blanks behind the own server line', text: LIMITS + SERVERS, found: PLAIN },
  {
    name: 'an address in the own server line',
    text: `${LIMITS}server.1=a:1:2;[::1]:2181\nserver.2=b:1:2`,
    found: { ...PLAIN, host: '::1' },
  },
  {
    name: 'a port in the dynamic file alone',
    text: `${LIMITS}dynamicConfigFile=ROOT/dyn`,
    found: PLAIN,
    says: [DYNAMIC],
  },
  {
    name: 'a port for TLS alone',
    text: 'secureClientPort=2281\nsecureClientPortAddress=127.0.0.1',
    found: { host: '127.0.0.1', port: 2281, isSecure: true },
    says: [
      'Client port not found in the server configs',
      'Client port not found. Looking for secureClientPort in the static config.',
    ],
  },
  {
    name: 'a port for TLS in the own server line alone',
    text: `${LIMITS}server.1=a:1:2;;127.0.0.1:2281\nserver.2=b:1:2`,
    found: { host: '127.0.0.1', port: 2281, isSecure: true },
    says: [
      'Client port not found in the server configs',
      'Client port not found. Looking for secureClientPort in the static config.',
    ],
  },
  { name: 'a list that was spoilt since', text: 'clientPort=2181\nserver.1=?', found: PLAIN },
  {
    name: 'no port at all',
    text: '',
    found: null,
    says: [
      'Client port not found in the server configs',
      'Client port not found. Looking for secureClientPort in the static config.',
    ],
  },
];

describe('findClients', () => {
  for (const { name, text, found, says = [] } of ROWS) {
    it(`handles ${name}`, () => {
      fs.writeFileSync(path.join(root, 'myid'), '1\n');
      fs.writeFileSync(path.join(root, 'dyn'), SERVERS);
      const file = path.join(root, 'zoo.cfg');
      fs.writeFileSync(file, `dataDir=ROOT\n${text}`.replaceAll('ROOT', root));
      const said: string[] = [];
      assert.deepEqual(
        findClients(file, (line) => said.push(line)),
        found,
      );
      assert.deepEqual(said, says);
    });
  }
});
