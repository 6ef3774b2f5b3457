/**
 * Tests how `bin/zkEnv.sh` reads the user's files next to zoo.cfg, as various editors save them.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ConfigValues } from '../config/config-values.ts';
import { propertiesOf, serverFlags } from '../config/jvm-flags.ts';
import { logSettings } from '../config/log-settings.ts';
import { makeDirectory, SCRIPTS } from '../host/program.test-kit.ts';
import { Findings } from './doctor/findings.ts';
import { readJvmProperties } from './doctor/jvm-environment.ts';

let root = '';
beforeEach(() => {
  root = makeDirectory();
});
afterEach(() => fs.rmSync(root, { recursive: true }));

const PRINT = 'printf "|%s|%s|%s|" "$ZK_SERVER_HEAP" "$JVMFLAGS" "$ZOO_LOG_DIR"';

/** Sources the file, and prints the server's variables separated by `|`. */
function sourced(file: string, text: string | Buffer, print = PRINT): ReturnType<typeof spawnSync> {
  fs.writeFileSync(path.join(root, file), text);
  return spawnSync('bash', ['--norc', '-c', `. ${SCRIPTS}/zkEnv.sh; ${print}`], {
    encoding: 'utf8',
    env: { PATH: process.env['PATH'], ZOOCFGDIR: root },
  });
}

/** The system properties of a server that is started with this `java.env`. */
function propertiesWith(text: string): Map<string, string> {
  const lines = String(sourced('java.env', text, 'printenv').stdout).split('\n');
  const variables = Object.fromEntries(lines.map((line) => line.split(/=(.*)/, 2)));
  return propertiesOf(serverFlags(variables, []));
}

const LINES = ['ZK_SERVER_HEAP=512', 'JVMFLAGS="-Dx=1"', "export ZOO_LOG_DIR='/logs'", ''];
const WANTED = '|512|-Dx=1|/logs|';

describe('zkEnv.sh', () => {
  for (const file of ['java.env', 'zookeeper-env.sh']) {
    for (const [name, text] of [
      ['Unix', LINES.join('\n')],
      ['Windows', LINES.join('\r\n')],
      ['Windows, with a byte-order mark', `\ufeff${LINES.join('\r\n')}`],
    ] as const) {
      it(`reads ${file} of ${name}`, () => {
        const { status, stdout, stderr } = sourced(file, text);
        assert.deepEqual([status, stdout, stderr], [0, WANTED, '']);
      });
    }
  }

  it('takes ZOOCFG as a name or as a path', () => {
    const print = 'printf %s "$ZOOCFG_PATH"';
    assert.equal(sourced('java.env', 'ZOOCFG=a.cfg', print).stdout, `${root}/a.cfg`);
    assert.equal(sourced('java.env', 'ZOOCFG=$ZOOCFGDIR/b.cfg', print).stdout, `${root}/b.cfg`);
  });

  it('passes ZOO_LOG4J_PROP if there is a log4j.properties', () => {
    const value = () => propertiesWith('ZOO_LOG4J_PROP="WARN, F"').get('zookeeper.root.logger');
    assert.equal(value(), undefined);
    fs.writeFileSync(path.join(root, 'log4j.properties'), '');
    assert.equal(value(), 'WARN,F');
  });

  it('passes logging paths with spaces at lowest priority, and the doctor agrees', () => {
    const directory = path.join(root, 'my conf');
    fs.mkdirSync(directory);
    const text = `ZOOCFGDIR="${directory}"\nZOO_LOG_DIR="/my logs"\nZOO_LOG_FILE="a b.log"\n`;
    for (const name of ['logback.xml', 'log4j.properties', 'java.env']) {
      fs.writeFileSync(path.join(directory, name), text);
    }
    const doctor = readJvmProperties(path.join(directory, 'zoo.cfg'), [], {}, new Findings());
    for (const properties of [propertiesWith(text), doctor]) {
      assert.deepEqual([...properties].slice(0, 4), [
        ['zookeeper.log.dir', '/my logs'],
        ['zookeeper.log.file', 'a b.log'],
        ['log4j.configuration', `file:${directory}/log4j.properties`],
        ['logback.configurationFile', `${directory}/logback.xml`],
      ]);
    }
    const overridden = propertiesWith(`${text}SERVER_JVMFLAGS=-Dzookeeper.log.dir=/flag`);
    assert.equal(overridden.get('zookeeper.log.dir'), '/flag');
  });

  for (const [files, links, warning] of [
    [['log4j.xml'], [], /log4j\.xml": only the properties format/],
    [['log4j.xml', 'log4j.properties'], [], /ignoring ".*log4j\.xml"/],
    [[], ['logback.xml'], /logback\.xml": ENOENT/],
    [[], ['log4j.properties'], /log4j\.properties": ENOENT/],
  ] as const) {
    it(`leads to a warning for ${files.join(' beside ') || `a dangling ${links.join()}`}`, () => {
      for (const name of files) fs.writeFileSync(path.join(root, name), '');
      for (const name of links) fs.symlinkSync('gone', path.join(root, name));
      assert.match(logSettings(new ConfigValues([], propertiesWith(''))).warnings.join(), warning);
    });
  }

  it('starts nothing if java.env is encoded as UTF-16', () => {
    const { status, stdout, stderr } = sourced('java.env', Buffer.from('\ufeffA=1', 'utf16le'));
    assert.deepEqual([status, stdout], [1, '']);
    assert.match(
      String(stderr),
      /^Cannot read ".*java\.env": it is UTF-16, expected plain text\n$/,
    );
  });
});

describe('ZK_SERVER_HEAP', () => {
  for (const [text, flags] of [
    ['512', ['-Xmx512m']],
    [' 512\r', ['-Xmx512m']],
    ['512m', ['-Xmx512m']],
    ['512MB', ['-Xmx512m']],
    ['2G', ['-Xmx2g']],
    ['', []],
  ] as const) {
    it(`is MiB: ${JSON.stringify(text)}`, () => {
      assert.deepEqual(serverFlags({ ZK_SERVER_HEAP: text }, []), flags);
    });
  }

  it('is rejected if it is not a size, and is overridden by -Xmx', () => {
    assert.throws(() => serverFlags({ ZK_SERVER_HEAP: 'lots' }, []), /"ZK_SERVER_HEAP=lots"/);
    const variables = { ZK_SERVER_HEAP: '512', SERVER_JVMFLAGS: '-Xmx1g' };
    assert.deepEqual(serverFlags(variables, []), ['-Xmx512m', '-Xmx1g']);
  });
});
