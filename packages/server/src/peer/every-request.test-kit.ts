/**
 * One valid and one refused request for every client operation, for tests that cover all of them.
 */

import {
  AddWatchMode,
  type JuteWriter,
  OPEN_ACL_UNSAFE,
  OpCode,
  WatcherType,
  writeAuthPacket,
  writeSetWatches,
  writeSetWatches2,
} from '@zabra/protocol';
import {
  type Body,
  createBody,
  multiBody,
  NO_BODY,
  pathBody,
  pathVersionBody,
  pathWatchBody,
  setAclBody,
  setDataBody,
} from '../ops/state-fixture.test-kit.ts';

/** The encoded strings `world` and `anyone`. */
const ANYONE = '00000005776f726c6400000006616e796f6e65';
const PATHS = ['/p'];
const NO_PATHS: string[] = [];

const setWatchesBody: Body = (w) =>
  writeSetWatches(w, {
    relativeZxid: 1,
    dataWatches: NO_PATHS,
    existWatches: NO_PATHS,
    childWatches: NO_PATHS,
  });

const setWatches2Body: Body = (w) =>
  writeSetWatches2(w, {
    relativeZxid: 1,
    dataWatches: NO_PATHS,
    existWatches: NO_PATHS,
    childWatches: NO_PATHS,
    persistentWatches: PATHS,
    persistentRecursiveWatches: NO_PATHS,
  });

export function authBody(scheme: string): Body {
  const auth = new TextEncoder().encode('bob:bob');
  return (w) => writeAuthPacket(w, { type: 0, scheme, auth });
}

const aclBody = setAclBody('/a', OPEN_ACL_UNSAFE);

export const EMPTY_MULTI = multiBody([]);

/** Requests that succeed in this order on one connection. A reply is a hex body or a Stat. */
export const SUCCESSES: readonly [opcode: number, body: Body, reply: string][] = [
  [OpCode.create, createBody('/a'), '000000022f61'],
  [OpCode.create2, createBody('/a/b'), '000000042f612f62 Stat'],
  [OpCode.createContainer, createBody('/c'), '000000022f63 Stat'],
  [OpCode.exists, pathWatchBody('/a'), 'Stat'],
  [OpCode.getData, pathWatchBody('/a'), '00000000 Stat'],
  [OpCode.setData, setDataBody('/a', 'x'), 'Stat'],
  [OpCode.getACL, pathBody('/'), `000000010000001f${ANYONE} Stat`],
  [OpCode.setACL, aclBody, 'Stat'],
  [OpCode.getChildren, pathWatchBody('/a'), '000000010000000162'],
  [OpCode.getChildren2, pathWatchBody('/a'), '000000010000000162 Stat'],
  [OpCode.getAllChildrenNumber, pathBody('/a'), '00000001'],
  [OpCode.getEphemerals, pathBody('/'), '00000000'],
  [OpCode.whoAmI, NO_BODY, '000000010000000269700000000831302e302e302e31'],
  [OpCode.sync, pathBody('/a'), '000000022f61'],
  [OpCode.multi, EMPTY_MULTI, 'ffffffff01ffffffff'],
  [OpCode.multiRead, EMPTY_MULTI, 'ffffffff01ffffffff'],
  [OpCode.addWatch, pathVersionBody('/w', AddWatchMode.PERSISTENT), '00000000'],
  [OpCode.checkWatches, pathVersionBody('/w', WatcherType.PERSISTENT), ''],
  [OpCode.removeWatches, pathVersionBody('/w', WatcherType.PERSISTENT), ''],
  [OpCode.setWatches, setWatchesBody, ''],
  [OpCode.setWatches2, setWatches2Body, ''],
  [OpCode.delete, pathVersionBody('/a/b', 0), ''],
  [OpCode.sasl, pathBody('token'), 'ffffffff'],
  [OpCode.ping, NO_BODY, ''],
  [OpCode.auth, authBody('digest'), ''],
  [OpCode.closeSession, NO_BODY, ''],
];

/** Requests that fail on a tree with only /a. None of them closes the connection. */
export const REFUSALS: readonly [opcode: number, body: Body, err: string][] = [
  [OpCode.create, createBody('/a'), 'NODEEXISTS'],
  [OpCode.create2, createBody('/no/b'), 'NONODE'],
  [OpCode.createContainer, createBody('/b', { acl: [] }), 'INVALIDACL'],
  [
    OpCode.createTTL,
    createBody('/t', { opcode: OpCode.createTTL, flags: 5, ttlMs: 9 }),
    'UNIMPLEMENTED',
  ],
  [OpCode.exists, pathWatchBody('/no'), 'NONODE'],
  [OpCode.getData, pathWatchBody('/no'), 'NONODE'],
  [OpCode.setData, setDataBody('/a', 'x', 9), 'BADVERSION'],
  [OpCode.getACL, pathBody('/no'), 'NONODE'],
  [OpCode.setACL, setAclBody('/zookeeper/config', OPEN_ACL_UNSAFE), 'NOAUTH'],
  [OpCode.getChildren, pathWatchBody('/no'), 'NONODE'],
  [OpCode.getChildren2, pathWatchBody('/no'), 'NONODE'],
  [OpCode.getAllChildrenNumber, pathBody('/no'), 'NONODE'],
  [OpCode.getEphemerals, NO_BODY, 'MARSHALLINGERROR'],
  [OpCode.sync, pathBody(null), 'MARSHALLINGERROR'],
  [OpCode.multi, NO_BODY, 'MARSHALLINGERROR'],
  [OpCode.multiRead, NO_BODY, 'MARSHALLINGERROR'],
  [OpCode.addWatch, pathVersionBody('/a', 2), 'MARSHALLINGERROR'],
  [OpCode.checkWatches, pathVersionBody('/a', WatcherType.ANY), 'NOWATCHER'],
  [OpCode.removeWatches, pathVersionBody('/a', WatcherType.ANY), 'NOWATCHER'],
  [OpCode.setWatches, NO_BODY, 'MARSHALLINGERROR'],
  [OpCode.setWatches2, setWatchesBody, 'MARSHALLINGERROR'],
  [OpCode.delete, pathVersionBody('/', -1), 'BADARGUMENTS'],
  [OpCode.reconfig, reconfigBody, 'RECONFIGDISABLED'],
];

function reconfigBody(w: JuteWriter): void {
  for (let count = 0; count < 3; count++) w.string(null);
  w.number(-1);
}
