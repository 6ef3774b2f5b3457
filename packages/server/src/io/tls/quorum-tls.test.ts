/**
 * Tests TLS between two servers over loopback, with generated certificates: which peers are
 * accepted or refused in each direction, port unification, silent peers, and certificate reloading.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { afterEach, describe, it } from 'node:test';
import tls from 'node:tls';
import type { HostCheck, QuorumTlsSettings } from '../../config/tls-settings.ts';
import type { Output } from '../../peer/api/ready.ts';
import { BARE, makeWorld, readToEnd, type World } from '../fake-machine.test-kit.ts';
import { CN, writePem } from './certificates.test-kit.ts';
import { QuorumTls } from './quorum-tls.ts';
import {
  directory,
  NO_PASSWORD,
  ours,
  theirs,
  trustFile,
  until,
  useSeats,
} from './tls-fixture.test-kit.ts';

useSeats();

const HERE = { ips: ['127.0.0.1'] };
const ELSEWHERE = { ips: ['127.0.0.9'] };
const NAMED = { dnsNames: ['localhost'] };
const pem = (name: string, text: string): string => writePem(directory, `${name}.pem`, text);
const files = {
  here: pem('here', ours.issue({ subject: [[CN, 'member']], ...HERE })),
  elsewhere: pem('elsewhere', ours.issue({ subject: [[CN, 'member']], ...ELSEWHERE })),
  named: pem('named', ours.issue({ subject: [[CN, 'member']], ...NAMED })),
  wild: pem('wild', ours.issue({ subject: [[CN, 'member']], dnsNames: ['*.localhost'] })),
  nameless: pem('nameless', ours.issue({ subject: [[CN, 'member']] })),
  common: pem('common', ours.issue({ subject: [[CN, 'localhost']] })),
  commonAddress: pem('common-address', ours.issue({ subject: [[CN, '127.0.0.1']] })),
  six: pem('six', ours.issue({ subject: [[CN, 'member']], ips: ['::1'] })),
  stranger: pem('stranger', theirs.issue({ subject: [[CN, 'member']], ...HERE })),
};

const SETTINGS: QuorumTlsSettings = {
  prefix: 'ssl.quorum.',
  keyFile: files.here,
  keyPassword: NO_PASSWORD,
  trustFile,
  trustPassword: NO_PASSWORD,
  clientAuth: 'need',
  revocation: 'unchecked',
  minVersion: 'TLSv1.2',
  maxVersion: 'TLSv1.3',
  ciphers: '',
  dialsTls: true,
  takesPlain: false,
  dialedHostCheck: 'refuse',
  acceptedHostCheck: 'refuse',
  reloadsFiles: false,
  silenceMs: 5000,
};

let fronts: QuorumTls[] = [];
afterEach(() => {
  for (const front of fronts) front.close();
  fronts = [];
});

interface Server {
  readonly world: World;
  readonly log: string[];
}

/** Starts a server that echoes its input as `<...>`. With null `changes`, it uses no TLS. */
async function server(
  changes: Partial<QuorumTlsSettings> | null = {},
  host = '127.0.0.1',
): Promise<Server> {
  const log: string[] = [];
  let prefaces = {};
  if (changes !== null) {
    const front = new QuorumTls({ ...SETTINGS, ...changes }, (level, message) =>
      log.push(`${level} ${message}`),
    );
    fronts.push(front);
    prefaces = { quorum: front.preface };
  }
  const world = await makeWorld({ ...BARE, prefaces }).listen('quorum', host);
  return { world, log };
}

function answers({ world }: Server): void {
  world.machine.onInput = (heard, output) => {
    if (heard.what === 'link bytes') world.machine.write(output as Output, `<${heard.text}>`);
  };
}

/** Sends a message from one server to the other. Returns the reply or the reason for failure. */
async function talk(from: Server, to: Server, host = '127.0.0.1'): Promise<string> {
  answers(to);
  const { machine } = from.world;
  const output = machine.dial('quorum', host, to.world.port);
  machine.write(output, 'hello');
  const own = () => machine.heard.find(({ id, what }) => id === output.id && what !== 'dialed');
  await machine.until(() => own() !== undefined);
  const { what, text } = own() ?? { what: '', text: '' };
  return what === 'link bytes' ? text : `closed: ${text}`;
}

const warnings = ({ log }: Server): string[] => log.filter((line) => line.startsWith('warn'));

describe('QuorumTls', () => {
  const through: readonly (readonly [
    string,
    Partial<QuorumTlsSettings> | null,
    Partial<QuorumTlsSettings> | null,
    string?,
  ])[] = [
    ['certificates that name the address', {}, {}],
    ['a certificate that names the host dialed', {}, { keyFile: files.named }, 'localhost'],
    ['a certificate that names a host at the address', { keyFile: files.named }, {}],
    ['a common name, where there is no other', {}, { keyFile: files.common }, 'localhost'],
    ['a common name that resolves to the address', { keyFile: files.common }, {}],
    ['an address as common name', { keyFile: files.commonAddress }, {}],
    ['only TLS 1.2', { maxVersion: 'TLSv1.2' }, {}],
    ['only TLS 1.3', {}, { minVersion: 'TLSv1.3' }],
    [
      'whatever hosts, where they do not matter',
      { ...hostChecks('none'), keyFile: files.nameless },
      {
        ...hostChecks('none'),
        keyFile: files.elsewhere,
      },
    ],
    ['whatever host of who connects', { keyFile: files.nameless }, { acceptedHostCheck: 'none' }],
    ['TLS, to a server that takes both', {}, { takesPlain: true, dialsTls: false }],
    ['plain bytes, to a server that takes both', null, { takesPlain: true }],
    [
      'plain bytes, from one that takes both and does not dial TLS',
      { takesPlain: true, dialsTls: false },
      null,
    ],
    ['a certificate of one side only', {}, { clientAuth: 'none' }],
  ];
  for (const [name, dialer, accepter, host] of through) {
    it(`accepts ${name}`, async () => {
      const [from, to] = [await server(dialer), await server(accepter)];
      assert.equal(await talk(from, to, host), '<hello>');
      assert.deepEqual([warnings(from), warnings(to)], [[], []]);
    });
  }

  /** Refused connections. The fourth column is the side that logs why: dialing or accepting. */
  const cut: readonly (readonly [
    string,
    Partial<QuorumTlsSettings> | null,
    Partial<QuorumTlsSettings> | null,
    'from' | 'to',
    RegExp,
  ])[] = [
    [
      'a server of another authority, from where it is dialed',
      {},
      { keyFile: files.stranger },
      'from',
      /^warn Cannot establish TLS with 127\.0\.0\.1:\d+ at its quorum port: .*certificate/,
    ],
    [
      'a server of another authority that connects',
      { keyFile: files.stranger },
      {},
      'to',
      /^warn Refused TLS with \/127\.0\.0\.1:\d+: its certificate is invalid/,
    ],
    [
      'a server that is not where it was dialed',
      {},
      { keyFile: files.elsewhere },
      'from',
      /quorum port: its certificate does not name 127\.0\.0\.1$/,
    ],
    [
      'a server that connects from another address',
      { keyFile: files.elsewhere },
      {},
      'to',
      /Refused \/127\.0\.0\.1:\d+ at the quorum port: its certificate names neither \S+ nor/,
    ],
    [
      'a certificate without names',
      { keyFile: files.nameless },
      {},
      'to',
      /names neither 127\.0\.0\.1 nor a host at that address/,
    ],
    [
      'a certificate with a wildcard, which names nobody who connects',
      { keyFile: files.wild },
      {},
      'to',
      /names neither/,
    ],
    [
      'plain bytes',
      null,
      {},
      'to',
      /at the quorum port: it does not speak TLS, and portUnification is off/,
    ],
    [
      'TLS where nobody speaks it',
      { silenceMs: 300 },
      null,
      'from',
      /Cannot establish TLS with 127\.0\.0\.1:\d+ at its quorum port: no handshake within 300 ms/,
    ],
    [
      'too old a version',
      { maxVersion: 'TLSv1.2' },
      { minVersion: 'TLSv1.3' },
      'to',
      /unsupported protocol/,
    ],
  ];
  for (const [name, dialer, accepter, who, says] of cut) {
    it(`disconnects ${name}, and logs one line`, async () => {
      const [from, to] = [await server(dialer), await server(accepter)];
      assert.notEqual(await talk(from, to), '<hello>');
      const told = who === 'from' ? from : to;
      await until(() => warnings(told).length > 0);
      assert.match(warnings(told)[0] ?? '', says);
      assert.equal(warnings(told).length, 1);
      assert.deepEqual(opened(to), accepter === null ? ['quorum open'] : []);
    });
  }

  it('accepts a certificate with no matching host name, and warns once on each side', async () => {
    const shared = { keyFile: files.nameless, ...hostChecks('warn') };
    const [from, to] = [await server(shared), await server(shared)];
    for (let count = 0; count < 3; count++) assert.equal(await talk(from, to), '<hello>');
    const says = /^warn Accepting 127\.0\.0\.1 as a member, although its certificate .*name/;
    for (const { log } of [from, to]) {
      await until(() => log.some((line) => says.test(line)));
      assert.equal(log.filter((line) => line.startsWith('warn')).length, 1);
    }
  });

  it('matches an IPv6 address however it is spelled', async () => {
    const [from, to] = [
      await server({ keyFile: files.six }),
      await server({ keyFile: files.six }, '::1'),
    ];
    assert.equal(await talk(from, to, '0:0:0:0:0:0:0:1'), '<hello>');
    assert.deepEqual([warnings(from), warnings(to)], [[], []]);
  });

  it('warns once of an unreachable server, and again if it recovered in between', async () => {
    const from = await server();
    const file = pem('changing', ours.issue({ subject: [[CN, 'member']], ...ELSEWHERE }));
    const to = await server({ keyFile: file, reloadsFiles: true });
    for (let count = 0; count < 3; count++) await talk(from, to);
    assert.equal(warnings(from).length, 1);
    pem('changing', ours.issue({ subject: [[CN, 'member']], ...HERE }));
    await until(() => to.log.some((line) => /New connections use the certificate/.test(line)));
    assert.equal(await talk(from, to), '<hello>');
    assert.equal(warnings(from).length, 1);
    pem('changing', ours.issue({ subject: [[CN, 'member']], ...ELSEWHERE }));
    await until(() => to.log.filter((line) => /New connections use/.test(line)).length === 2);
    await talk(from, to);
    assert.equal(warnings(from).length, 2);
  });

  it('uses changed files for outgoing connections too, and keeps open ones', async () => {
    const file = pem('renewed', ours.issue({ subject: [[CN, 'member']], ...HERE }));
    const from = await server({ keyFile: file, reloadsFiles: true });
    const to = await server();
    assert.equal(await talk(from, to), '<hello>');
    const early = [...from.world.machine.outputs.values()][0] as Output;
    pem('renewed', theirs.issue({ subject: [[CN, 'member']], ...HERE }));
    await until(() => from.log.some((line) => /New connections use the certificate/.test(line)));
    assert.notEqual(await talk(from, to), '<hello>');
    from.world.machine.write(early, 'again');
    await from.world.machine.until(() =>
      from.world.machine.heard.some(({ id, text }) => id === early.id && text === '<again>'),
    );
  });

  it('disconnects a peer that connects and sends nothing', async () => {
    const to = await server({ silenceMs: 300, takesPlain: true });
    const silent = await to.world.connect();
    assert.equal(await readToEnd(silent), '');
  });

  it('serves other peers while one connection sends nothing', async () => {
    const [from, to] = [await server(), await server({ takesPlain: true })];
    const silent = await to.world.connect();
    assert.equal(await talk(from, to), '<hello>');
    assert.equal(silent.readableEnded, false);
    silent.destroy();
    const half = net.connect(to.world.port, '127.0.0.1');
    half.on('error', () => undefined);
    half.write(Buffer.from([0x16]));
    assert.equal(await talk(from, to), '<hello>');
    half.destroy();
    await once(half, 'close');
  });

  it('closes after the last byte, whichever side closes', async () => {
    const [from, to] = [await server(), await server()];
    const total = 1 << 20;
    to.world.machine.onInput = (heard, output) => {
      if (heard.what !== 'link bytes' || output === undefined) return;
      to.world.machine.write(output, 'y'.repeat(total));
      output.closeAfterFlush = true;
    };
    const { machine } = from.world;
    machine.write(machine.dial('quorum', '127.0.0.1', to.world.port), 'hello');
    await machine.until(() => machine.heard.some(({ what }) => what === 'link closed'));
    assert.equal(machine.bytesReceived, total);
  });

  it('does not resume sessions: each connection is checked against the current CAs', async () => {
    const to = await server({ acceptedHostCheck: 'none' });
    const own = ours.issue({ subject: [[CN, 'member']], ...HERE });
    const options = { port: to.world.port, host: '127.0.0.1', ca: ours.pem, key: own, cert: own };
    const first = tls.connect({ ...options, maxVersion: 'TLSv1.2' });
    await once(first, 'secureConnect');
    const session = first.getSession();
    assert.ok(session !== undefined);
    const second = tls.connect({ ...options, maxVersion: 'TLSv1.2', session });
    await once(second, 'secureConnect');
    assert.equal(second.isSessionReused(), false);
    first.destroy();
    second.destroy();
  });
});

function hostChecks(check: HostCheck): Partial<QuorumTlsSettings> {
  return { dialedHostCheck: check, acceptedHostCheck: check };
}

function opened({ world }: Server): string[] {
  return world.machine.heard.map(({ what }) => what).filter((what) => what === 'quorum open');
}
