/** Tests that a mistake in the server list does not make a member start standalone. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import {
  directory,
  ENSEMBLE,
  load,
  notes,
  refusal,
  SERVERS,
  STANDALONE,
  useDirectory,
} from './zoo-cfg.test-kit.ts';

useDirectory();

const LIMITS = ['initLimit=10', 'syncLimit=5'];
const [FIRST = '', SECOND = ''] = SERVERS;

const MISTAKES: readonly (readonly [name: string, lines: readonly string[], says: RegExp])[] = [
  [
    'the others are misspelt',
    [FIRST, 'sever.2=b:2888:3888', 'sever.3=c:2888:3888'],
    /"sever\.2=b:2888:3888" is not a server line: server lines begin with "server\.2="\. Correct/,
  ],
  ['all are in capitals', SERVERS.map((line) => line.toUpperCase()), /"SERVER\.1=A:2888:3888" is/],
  ['there is no point before the number', ['server1=a:2888:3888'], /begin with "server\.1="/],
  ['the key is another word', ['peer.2=b:2888:3888'], /"peer\.2=b:2888:3888" is not a server line/],
  [
    'the first line was copied and its number stayed',
    [FIRST, 'server.1 = b:2888:3888', 'server.1=c:2888:3888'],
    /the file sets "server\.1" to both "a:2888:3888" and "c:2888:3888"/,
  ],
];

const DYNAMIC: readonly (readonly [name: string, text: string | null, says: RegExp])[] = [
  ['is empty', '', /dynamicConfigFile ".*dyn": it has no server line/],
  ['has only comments', '# server.1=a:1:2\n\n', /it has no server line/],
  ['has groups alone', 'group.1=1:2\n', /it has no server line/],
  ['is missing', null, /Cannot read dynamicConfigFile ".*dyn": ENOENT/],
  [
    'has one number for all',
    SERVERS.join('\n').replace(/\.\d/g, '.1'),
    /the file sets "server\.1" to both/,
  ],
];

describe('a server that would start standalone', () => {
  for (const [name, lines, says] of MISTAKES) {
    it(`is refused if ${name}`, () => {
      const refused = refusal({ lines: [...STANDALONE, ...LIMITS, ...lines], myid: '1' });
      assert.match(refused.message, says);
      assert.equal(refused.code, 2);
    });
  }

  for (const [name, text, says] of DYNAMIC) {
    it(`is refused if its dynamic file ${name}`, () => {
      const files = text === null ? {} : { dyn: text };
      const lines = [...STANDALONE, ...LIMITS, 'dynamicConfigFile=DIR/dyn'];
      assert.match(refusal({ lines, myid: '1', files }).message, says);
    });
  }

  it('is refused if its dynamic file is a directory', () => {
    fs.mkdirSync(path.join(directory(), 'dyn'));
    const lines = [...STANDALONE, ...LIMITS, 'dynamicConfigFile=DIR/dyn'];
    assert.match(refusal({ lines, myid: '1' }).message, /Cannot read .*dyn": EISDIR/);
  });

  it('starts if a script has written its only server line repeatedly', () => {
    const given = { lines: [...STANDALONE, FIRST, FIRST, FIRST], myid: '1' };
    assert.equal(load(given).peer.ensemble, null);
    assert.match(notes(given), /warn The file sets "server\.1" 3 times, on lines 3, 4 and 5/);
  });
});

describe('mayGoOnAlone', () => {
  it('is true without a myid, or with zabra.alone=true', () => {
    const may = (lines: readonly string[], myid?: string): boolean =>
      load({ lines: [...STANDALONE, ...lines], ...(myid === undefined ? {} : { myid }) }).peer
        .mayGoOnAlone;
    assert.deepEqual([may([]), may([], '1'), may(['zabra.alone=true'], '1')], [true, false, true]);
    const left = notes({ lines: [...ENSEMBLE, 'zabra.alone=true'], myid: '1' });
    assert.match(left, /warn Ignoring "zabra\.alone=true" because there are other members/);
  });
});

describe('a member of an ensemble', () => {
  it('starts and reports a mistake in its list if other members remain', () => {
    const lines = [...ENSEMBLE, 'sever.4=d:2888:3888', SECOND.replace('=b', '=e')];
    const given = { lines, myid: '1' };
    assert.equal(load(given).peer.ensemble?.members.length, 3);
    const text = notes(given);
    assert.match(text, /^warn Unknown key "sever\.4": server lines begin with "server\.4="$/m);
    assert.match(text, /^warn The file sets "server\.2" 2 times, on lines 6 and 9: the last/m);
  });
});
