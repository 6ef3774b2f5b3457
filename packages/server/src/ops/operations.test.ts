/**
 * Tests that operations behave as they declare: each listed error code can occur, and each listed
 * permission is required. The fixture checks on every reply that no other code occurs.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  CONFIG_PATH,
  CreateMode,
  ErrorCode,
  type ErrorName,
  errorName,
  JuteReader,
  OpCode,
  type OpName,
  opName,
  Perms,
  readMultiResponse,
  writeMultiEnd,
  writeMultiHeader,
  writeReconfigRequest,
} from '@zabra/protocol';
import { filteredBody, keeperFixture, listBody, removeBody } from './keeper-fixture.test-kit.ts';
import { checkBody, FACTS } from './operation-facts.test-kit.ts';
import type { OperationFacts } from './base/operation-facts.ts';
import { PEER_OPERATIONS } from './base/peer-operations.ts';
import {
  type Body,
  createBody,
  pathBody,
  pathVersionBody,
  pathWatchBody,
  reader,
  type StateFixture,
  setAclBody,
  setDataBody,
  worldAcl,
} from './state-fixture.test-kit.ts';
import type { StateOptions } from './base/state-options.ts';

const OF_THE_PEER: readonly OperationFacts[] = PEER_OPERATIONS;
const ABOUT_THE_TREE = FACTS.filter((facts) => !OF_THE_PEER.includes(facts));

/** Runs the operation, inside a multi if it is valid only there, and returns its result code. */
function answerOf(fixture: StateFixture, facts: OperationFacts, body: Body): ErrorName {
  const { opcode } = facts;
  if ('admission' in facts && facts.admission === 'sub') {
    const reply = fixture.write(OpCode.multi, (w) => {
      writeMultiHeader(w, { type: opcode, done: false, err: -1 });
      body(w);
      writeMultiEnd(w);
    });
    const [result] = readMultiResponse(reader(reply)) ?? [];
    return errorName(result?.type === OpCode.error ? result.err : ErrorCode.OK) as ErrorName;
  }
  const reply = fixture.state.operations.isWrite(opcode)
    ? fixture.write(opcode, body)
    : fixture.read(opcode, body);
  return reply.err as ErrorName;
}

const reconfigBody: Body = (w) => {
  const nothing = { joiningServers: null, leavingServers: null, newMembers: null };
  writeReconfigRequest(w, { ...nothing, curConfigId: -1 });
};

/** For each operation, builds an otherwise valid request for the given path. */
const ABOUT: Readonly<Partial<Record<OpName, (path: string) => Body>>> = {
  create: createBody,
  create2: createBody,
  createContainer: createBody,
  createTTL: (path) => createBody(path, { opcode: OpCode.createTTL, flags: 5, ttlMs: 9 }),
  createIfNotExists: createBody,
  delete: (path) => pathVersionBody(path, -1),
  deleteContainer: pathBody,
  setData: (path) => setDataBody(path, 'x'),
  setACL: (path) => setAclBody(path, worldAcl(31)),
  check: (path) => pathVersionBody(path, -1),
  exists: pathWatchBody,
  getData: pathWatchBody,
  getChildren: pathWatchBody,
  getChildren2: pathWatchBody,
  getACL: pathBody,
  getAllChildrenNumber: pathBody,
  filteredList: filteredBody,
  filteredListWithStatsAndData: listBody,
  checkNotExists: (path) => pathVersionBody(path, -1),
  removeRecursive: removeBody,
  reconfig: () => reconfigBody,
};

function about(opcode: number, path: string): Body {
  const body = ABOUT[opName(opcode) as OpName];
  assert.ok(body !== undefined, `There is no request for ${opName(opcode)}`);
  return body(path);
}

/** Returns a fixture that can produce every error except those that depend on the configuration. */
function bedWithAll(options: Partial<StateOptions> = {}): StateFixture {
  const fixture = keeperFixture({ enforceQuota: true, extendedTypes: true, ...options });
  fixture.create('/open', { data: '12345' });
  fixture.create('/open/child');
  fixture.create('/shut');
  fixture.create('/shut/child');
  fixture.create('/e', { flags: CreateMode.EPHEMERAL });
  fixture.create('/zookeeper/quota/open');
  const limits = 'byteHardLimit=5,countHardLimit=2';
  fixture.create('/zookeeper/quota/open/zookeeper_limits', { data: limits });
  fixture.create('/zookeeper/quota/open/zookeeper_stats');
  for (const path of ['/shut/child', '/shut']) setAcl(fixture, path, 0);
  return fixture;
}

function setAcl(fixture: StateFixture, path: string, perms: number): void {
  assert.equal(fixture.state.database.tree.setAcl(path, worldAcl(perms), 7), ErrorCode.OK);
}

type Refusal = readonly [code: ErrorName, body: Body, fixture?: () => StateFixture];

const atChild: readonly OpName[] = ['delete', 'removeRecursive'];
const CREATES: readonly OpName[] = [
  'create',
  'create2',
  'createContainer',
  'createTTL',
  'createIfNotExists',
];

/** Returns the error cases that many operations share. */
function commonRefusals(name: OpName): Refusal[] {
  const opcode = OpCode[name];
  const missing = CREATES.includes(name) ? '/missing/a' : '/missing';
  const shut = CREATES.includes(name) || atChild.includes(name) ? '/shut/child' : '/shut';
  return [
    ['NONODE', about(opcode, missing)],
    ['NOAUTH', about(opcode, shut)],
    ['BADARGUMENTS', about(opcode, name === 'exists' ? '/a\0' : 'no slash')],
  ];
}

function createRefusals(name: OpName): Refusal[] {
  const opcode = OpCode[name];
  const ttl = opcode === OpCode.createTTL ? { opcode, flags: 5, ttlMs: 9 } : {};
  const plain = (): StateFixture => bedWithAll({ extendedTypes: false });
  return [
    ['UNIMPLEMENTED', createBody('/t', { ...ttl, flags: 5 }), plain],
    ['INVALIDACL', createBody('/a', { ...ttl, acl: [] })],
    ['NODEEXISTS', createBody('/e', ttl)],
    ['NOCHILDRENFOREPHEMERALS', createBody('/e/a', ttl)],
    ['QUOTAEXCEEDED', createBody('/open/a', ttl)],
  ];
}

/** Returns the error cases of reconfig, using a stub validator on a server that allows reconfig. */
function reconfigRefusals(): Refusal[] {
  const evaluated = (code: ErrorCode) => (): StateFixture => {
    const fixture = bedWithAll({ reconfigEnabled: true });
    fixture.state.database.reconfigValidator = () => ({ code, text: '' });
    return fixture;
  };
  const codes = ['RECONFIGINPROGRESS', 'BADVERSION', 'BADARGUMENTS', 'NEWCONFIGNOQUORUM'] as const;
  return [
    ['RECONFIGDISABLED', reconfigBody],
    ['UNIMPLEMENTED', reconfigBody, () => bedWithAll({ reconfigEnabled: true })],
    ...codes.map((code): Refusal => [code, reconfigBody, evaluated(ErrorCode[code])]),
    ['NOAUTH', reconfigBody, evaluated(ErrorCode.OK)],
  ];
}

const OTHERS: Readonly<Partial<Record<OpName, readonly Refusal[]>>> = {
  delete: [
    ['BADVERSION', pathVersionBody('/open', 9)],
    ['NOTEMPTY', pathVersionBody('/open', -1)],
  ],
  deleteContainer: [
    ['NOTEMPTY', pathBody('/open')],
    ['BADVERSION', pathBody('/open/child')],
  ],
  setData: [
    ['QUOTAEXCEEDED', setDataBody('/open', '123456')],
    ['BADVERSION', setDataBody('/open', '54321', 9)],
  ],
  setACL: [
    ['INVALIDACL', setAclBody('/open', [])],
    ['BADVERSION', setAclBody('/open', worldAcl(1), 9)],
  ],
  check: [['BADVERSION', pathVersionBody('/open', 9)]],
  checkWatches: [['NOWATCHER', pathVersionBody('/open', 3)]],
  removeWatches: [['NOWATCHER', pathVersionBody('/open', 3)]],
  checkNotExists: [['NODEEXISTS', pathVersionBody('/open', -1)]],
  removeRecursive: [['NOTEMPTY', removeBody('/open', 1)]],
  reconfig: reconfigRefusals(),
};

test('every operation can fail with each error code that it lists', () => {
  for (const facts of ABOUT_THE_TREE) {
    const { opcode, errors } = facts;
    const name = opName(opcode) as OpName;
    const refusals = [
      ...(OTHERS[name] ?? []),
      ...(CREATES.includes(name) ? createRefusals(name) : []),
      ...(ABOUT[name] === undefined ? [] : commonRefusals(name)),
    ];
    for (const code of errors) {
      const found = refusals.find(([one]) => one === errorName(code));
      assert.ok(found !== undefined, `Nothing shows that ${name} refuses by ${errorName(code)}`);
      const [, body, bedOf = bedWithAll] = found;
      assert.equal(answerOf(bedOf(), facts, body), errorName(code), name);
    }
  }
});

test('every operation requires exactly the permission that it declares', () => {
  for (const facts of ABOUT_THE_TREE) {
    const { opcode, permission } = facts;
    if (permission === null || permission === 'parts') continue;
    const { perms, on } = permission;
    const judgedPath = on === 'znode' ? '/p/n' : on === 'parent' ? '/p' : CONFIG_PATH;
    const isNew = CREATES.includes(opName(opcode) as OpName);
    const answer = (granted: number): ErrorName => {
      const fixture = keeperFixture({ extendedTypes: true, reconfigEnabled: true });
      fixture.state.database.reconfigValidator = () => ({ code: ErrorCode.OK, text: 'x' });
      fixture.create('/p');
      fixture.create('/p/n');
      for (const path of ['/p', '/p/n', CONFIG_PATH]) setAcl(fixture, path, 0);
      setAcl(fixture, judgedPath, granted);
      return answerOf(fixture, facts, about(opcode, isNew ? '/p/new' : '/p/n'));
    };
    const name = opName(opcode);
    assert.equal(answer(Perms.ALL & ~perms), 'NOAUTH', name);
    for (const bit of Object.values(Perms).filter((one) => one !== Perms.ALL)) {
      if ((bit & perms) !== 0) assert.notEqual(answer(bit), 'NOAUTH', `${name} with ${bit}`);
    }
  }
});

test('requests and replies use the records named in the table of operations', () => {
  for (const facts of ABOUT_THE_TREE) {
    const { opcode } = facts;
    if (ABOUT[opName(opcode) as OpName] === undefined) continue;
    const fixture = keeperFixture({ extendedTypes: true, reconfigEnabled: true });
    fixture.state.database.reconfigValidator = () => ({ code: ErrorCode.OK, text: 'x' });
    fixture.create('/p');
    fixture.create('/c', { opcode: OpCode.createContainer });
    setAcl(fixture, CONFIG_PATH, Perms.ALL);
    const isNew = CREATES.includes(opName(opcode) as OpName) || opcode === OpCode.checkNotExists;
    const body = about(opcode, isNew ? '/new' : opcode === OpCode.deleteContainer ? '/c' : '/p');
    const { buffer, start, end } = fixture.request(opcode, body);
    checkBody(opcode, 'request', new JuteReader().reset(buffer, start, end));
    // An operation that is valid only inside a multi has no reply of its own.
    if ('admission' in facts && facts.admission === 'sub') continue;
    const reply = fixture.state.operations.isWrite(opcode)
      ? fixture.write(opcode, body)
      : fixture.read(opcode, body);
    assert.equal(reply.err, 'OK', opName(opcode));
    checkBody(opcode, 'reply', reader(reply));
  }
});
