/**
 * Tests a member's tickets while the KDC is unresponsive, and after another member's key changes.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import { after, before, describe, it } from 'node:test';
import { KerberosAdapter } from '#server/io/kerberos/kerberos-adapter.js';
import type { SaslAnswer } from '#server/peer/api/ready.js';
import { waitFor } from '../process/wait-for.ts';
import { Kdc, REALM } from './kdc.ts';

const [OWN, OTHER] = ['zkquorum/own', 'zkquorum/other'];
const [OWN_NAME, OTHER_NAME] = [`${OWN}@${REALM}`, `${OTHER}@${REALM}`];
const DEADLINE_MS = 30_000;

describe('Kerberos tickets of a member', () => {
  let kdc: Kdc;
  let door: KerberosAdapter;
  let isSilent = false;
  let lastId = 0;
  const held: net.Socket[] = [];
  const warnings: string[] = [];
  const results = new Map<number, string>();
  const relay = net.createServer((socket) => {
    socket.on('error', () => {});
    if (isSilent) held.push(socket);
    else socket.pipe(net.connect(kdc.port, '127.0.0.1').on('error', () => {})).pipe(socket);
  });

  /** Each dialed link talks to the accepted link with the negative of its number. */
  function onAnswer({ lane, connectionId, token, failure, userName }: SaslAnswer): void {
    if (token !== null) door.submit({ lane, connectionId: -connectionId, target: null, token });
    else {
      door.forget(lane, -connectionId);
      results.set(Math.abs(connectionId), failure ?? userName ?? '');
    }
  }

  async function logIn(target = OTHER_NAME): Promise<string> {
    const connectionId = ++lastId;
    door.submit({ lane: 'link', connectionId, target, token: new Uint8Array(0) });
    await waitFor('the login', 5000, () => results.has(connectionId));
    return results.get(connectionId) ?? '';
  }

  /** A configuration that reaches the KDC through the relay. */
  function configure(lifetime: string): string {
    const file = `${kdc.configFile}.${lifetime}`;
    const text = readFileSync(kdc.configFile, 'utf8')
      .replaceAll(`:${kdc.port}`, `:${(relay.address() as net.AddressInfo).port}`)
      .replace('[libdefaults]', `[libdefaults]\n ticket_lifetime = ${lifetime}`);
    writeFileSync(file, text);
    return file;
  }

  function resume(): void {
    isSilent = false;
    for (const socket of held.splice(0)) socket.destroy();
  }

  before(async () => {
    kdc = await Kdc.start([OWN, OTHER]);
    await once(relay.listen(0, '127.0.0.1'), 'listening');
    const own = { principal: OWN_NAME, keytab: kdc.keytabOf(OWN) };
    const other = { principal: OTHER_NAME, keytab: kdc.keytabOf(OTHER) };
    const logins = {
      krb5: { files: [configure('1h')], isDefault: false, overrides: '', defaultRealm: REALM },
      clients: null,
      members: { accepting: other, dialing: own, mustDial: true },
    };
    door = await KerberosAdapter.open(logins, onAnswer, (message) => warnings.push(message));
  });
  after(() => {
    resume();
    relay.close();
    kdc.end();
  });

  it('replaces a ticket for a key that the other member no longer has', async () => {
    assert.equal(await logIn(), OWN_NAME);
    rmSync(kdc.keytabOf(OTHER));
    const env = { ...process.env, ...kdc.environment };
    const query = `ktadd -k ${kdc.keytabOf(OTHER)} ${OTHER}`;
    execFileSync('/usr/sbin/kadmin.local', ['-r', REALM, '-q', query], { env, stdio: 'pipe' });
    assert.notEqual(await logIn(), OWN_NAME);
    // The next test needs a ticket that is soon due for renewal.
    process.env['KRB5_CONFIG'] = configure('16s');
    await waitFor('a login', DEADLINE_MS, async () => (await logIn()) === OWN_NAME);
  });

  it('uses a valid ticket during a stalled renewal; without one, reports a KDC error', async () => {
    assert.equal(await logIn(), OWN_NAME);
    isSilent = true;
    await waitFor('the renewal', DEADLINE_MS, () => held.length > 0);
    const strangers = ['a', 'b', 'c', 'd', 'e'].map((host) => logIn(`zkquorum/${host}@${REALM}`));
    assert.equal(await logIn(), OWN_NAME);
    // A ticket also exists for a member that only connected to us, but the acceptor lacks its key.
    assert.match(await logIn(OWN_NAME), /no key of .* decrypts the ticket/);
    for (const failure of await Promise.all(strangers)) assert.match(failure, /KDC.*no answer/);
    assert.equal(held.length, 1, 'only one thread waits for the KDC');
    assert.equal(await logIn(), OWN_NAME);
    resume();
    await waitFor('the warning', DEADLINE_MS, () => /other@.*KDC.*expires/.test(warnings.join()));
  });
});
