/** Tests that rolling loses no log line that should be kept, even when the file system fails. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { describe, it } from 'node:test';
import { DAY_MS, HOUR_MS } from '../../config/time-zone.ts';
import {
  bySize,
  ENCODER,
  event,
  log4j,
  logback,
  fixtureOf,
  rolling,
  START_MS,
  useWorkingDirectory,
} from './log-configurations.test-kit.ts';
import { filesBelow, type LogFixture } from './log-fixture.test-kit.ts';
import { RETRY_MS } from './rolling-file.ts';

useWorkingDirectory();

const PLAIN = logback('FileAppender', `<file>a.log</file>${ENCODER}`);
const WINDOW = rolling('FixedWindow', 'old/a.%i', '<maxIndex>2</maxIndex>', bySize('2'));

/** Creates the files, with `START_MS` as their modification time. */
function seed(files: Record<string, string>): void {
  for (const [name, text] of Object.entries({ 'a.log': '', ...files })) {
    fs.writeFileSync(name, text);
    fs.utimesSync(name, new Date(START_MS), new Date(START_MS));
  }
}

/** Logs each word as a separate line. */
async function log(
  fixture: LogFixture,
  words: string,
  afterMs = 0,
): Promise<Record<string, string>> {
  await fixture.log(
    words.split(' ').map((word) => event(word)),
    START_MS + afterMs,
  );
  await fixture.close();
  return filesBelow('.');
}

describe('a file without a size limit is not rolled at 10 MB', () => {
  const rows = {
    FileAppender: PLAIN,
    TimeBasedRollingPolicy: rolling('TimeBased', 'a.%d', '<maxHistory>90</maxHistory>'),
    DailyRollingFileAppender: log4j('DailyRollingFileAppender', 'File=a.log'),
  };
  for (const [name, configuration] of Object.entries(rows)) {
    it(name, async () => {
      seed({});
      fs.truncateSync('a.log', 30 << 20);
      fs.utimesSync('a.log', new Date(START_MS), new Date(START_MS));
      const fixture = fixtureOf(configuration);
      await fixture.log([event('1'), event('2')], START_MS);
      await fixture.close();
      assert.deepEqual(fs.readdirSync('.'), ['a.log']);
      assert.equal(fs.statSync('a.log').size, (30 << 20) + '\n1\n2\n'.length);
    });
  }
});

describe('rolling by size', () => {
  it('rolls between lines that are written in the same turn', async () => {
    const files = await log(fixtureOf(WINDOW), '1 2 3 4');
    assert.deepEqual(files, { 'a.log': '4\n', 'old/a.1': '3\n', 'old/a.2': '2\n' });
  });

  it('keeps everything if the number of archives is invalid', async () => {
    const text = log4j('RollingFileAppender', 'File=a', 'MaxFileSize=2', 'MaxBackupIndex=ten');
    const files = await log(fixtureOf(text), '1 2 3');
    assert.deepEqual(files, { a: '', 'a.1': '3\n', 'a.2': '2\n', 'a.3': '1\n' });
  });

  it('does not replace an uncompressed file that it finds', async () => {
    seed({ 'a.1': 'unpacked' });
    const files = await log(fixtureOf(rolling('FixedWindow', 'a.%i.gz', '', bySize('2'))), '1 2');
    assert.deepEqual(files, { 'a.1': 'unpacked', 'a.1.gz': '1\n', 'a.log': '2\n' });
  });

  it('notices that another program has truncated the file', async () => {
    const fixture = fixtureOf(WINDOW);
    await fixture.log([event('1')], START_MS);
    fs.truncateSync('a.log');
    assert.deepEqual(await log(fixture, '2'), { 'a.log': '2\n' });
  });

  it('uses the first policy for a file that two appenders name, one through a link', async () => {
    fs.symlinkSync('.', 'link');
    const second = log4j('RollingFileAppender', 'File=link/a', 'MaxFileSize=1', 'MaxBackupIndex=0');
    const text = `${log4j('FileAppender', 'File=a')}${second.replaceAll('.A', '.B')}`;
    const fixture = fixtureOf(`${text}log4j.rootLogger=INFO, A, B`);
    assert.match(fixture.plan.warnings.join(), /another appender writes the same file/);
    fs.unlinkSync('link');
    assert.deepEqual(await log(fixture, '1'), { a: '1\n1\n' });
  });
});

describe('rolling by time', () => {
  it('names the archive after its last write when the server restarts days later', async () => {
    seed({ 'a.log': 'before\n' });
    const fixture = fixtureOf(rolling('TimeBased', 'a.%d.zip'), {}, START_MS + 3 * DAY_MS);
    const files = await log(fixture, '1', 3 * DAY_MS);
    assert.deepEqual(files, { 'a.2031-05-20.zip': 'before\n', 'a.log': '1\n' });
  });

  for (const suffix of ['', '.gz']) {
    it(`does not overwrite an existing archive a.DATE${suffix}`, async () => {
      const text = rolling('TimeBased', `a.%d${suffix}`);
      seed({ 'a.log': 'first\n' });
      await log(fixtureOf(text), '1', DAY_MS);
      seed({ 'a.log': 'second\n' });
      const fixture = fixtureOf(text);
      assert.deepEqual(await log(fixture, '2', DAY_MS), {
        [`a.2031-05-20${suffix}`]: 'first\n',
        [`a.2031-05-20_1${suffix}`]: 'second\n',
        'a.log': '2\n',
      });
      assert.match(fixture.console.stderr, /already exists/);
    });
  }

  it('keeps both hours of the same name at the end of summer time', async () => {
    const startMs = Date.parse('2031-10-26T00:30Z');
    const fixture = fixtureOf(rolling('TimeBased', 'a.%d{dd-HH, Europe/Berlin}'), {}, startMs);
    for (const hour of [0, 1, 2])
      await log(fixture, `${hour}`, startMs - START_MS + hour * HOUR_MS);
    assert.deepEqual(filesBelow('.'), { 'a.26-02': '0\n1\n', 'a.log': '2\n' });
  });

  it('deletes only expired names that the pattern produces', async () => {
    const foreign = ['a.2031-05-10.0.bak', 'a-2031-05-10.0', 'a.2031-05-10.01', 'a.2031-5-10.0'];
    const kept = [...foreign, 'a.2031-05-19.7', 'a.2031-06-01.0'];
    seed(
      Object.fromEntries([...kept, 'a.2031-05-18.0', 'a.2031-05-01.12'].map((one) => [one, ''])),
    );
    const limits = '<maxHistory>2</maxHistory><maxFileSize>1MB</maxFileSize>';
    const files = await log(fixtureOf(rolling('SizeAndTimeBased', 'a.%d.%i', limits)), '1', DAY_MS);
    assert.deepEqual(Object.keys(files), [...kept, 'a.2031-05-20.0', 'a.log'].toSorted());
  });

  it('does not mistake a kept archive for an expired one of the same name', async () => {
    seed({ 'a.log': 'before\n' });
    const fixture = fixtureOf(rolling('TimeBased', 'a.%d{EEE}', '<maxHistory>3</maxHistory>'));
    assert.deepEqual(await log(fixture, '1', DAY_MS), { 'a.Tue': 'before\n', 'a.log': '1\n' });
  });
});

describe('a long history', () => {
  const limits = '<maxHistory>36500</maxHistory>';

  it('is not searched if nothing has expired', async (t) => {
    const lstat = t.mock.method(fs, 'lstatSync');
    await log(fixtureOf(rolling('TimeBased', 'a.%d', limits)), '1', DAY_MS);
    assert.ok(lstat.mock.callCount() < 100, `${lstat.mock.callCount()} calls`);
  });

  it('is searched once for totalSizeCap, which also applies to a late archive', async (t) => {
    seed({ 'a.log': 'too long\n' });
    const cap = '<totalSizeCap>5</totalSizeCap><cleanHistoryOnStart>true</cleanHistoryOnStart>';
    const fixture = fixtureOf(
      rolling('TimeBased', 'a.%d', limits + cap),
      {},
      START_MS + 3 * DAY_MS,
    );
    await fixture.close();
    const lstat = t.mock.method(fs, 'lstatSync');
    assert.deepEqual(await log(fixture, '1', 3 * DAY_MS), { 'a.log': '1\n' });
    assert.ok(lstat.mock.callCount() < 100, `${lstat.mock.callCount()} calls`);
  });
});

describe('after a failure', () => {
  it('of an earlier run, its partial line is terminated', async () => {
    seed({ 'a.log': 'one\ntw' });
    assert.deepEqual(await log(fixtureOf(PLAIN), 'three'), { 'a.log': 'one\ntw\nthree\n' });
  });

  it('to open the file, lines go to standard error until it can be opened', async () => {
    fs.mkdirSync('a.log');
    const fixture = fixtureOf(PLAIN);
    await log(fixture, '1');
    await log(fixture, '2');
    fs.rmdirSync('a.log');
    assert.deepEqual(await log(fixture, '3'), { 'a.log': '3\n' });
    assert.match(fixture.console.stderr, /^Cannot write.*EISDIR.*\n1\n2\nResumed writing.*\n$/);
  });

  it('of a full disk, the partial line and the rest go to standard error', async (t) => {
    const fixture = fixtureOf(PLAIN);
    const { writeSync } = fs;
    const full = t.mock.method(fs, 'writeSync', (fd: number, bytes: Buffer, offset: number) => {
      if (offset === 0) return writeSync(fd, bytes, 0, 6);
      throw new Error('ENOSPC');
    });
    await fixture.log(
      ['one', 'two', 'three'].map((word) => event(word)),
      START_MS,
    );
    full.mock.restore();
    assert.deepEqual(await log(fixture, 'four'), { 'a.log': 'one\ntw\nfour\n' });
    assert.match(fixture.console.stderr, /^Cannot write.*ENOSPC.*\ntwo\nthree\nResumed writing/);
  });

  it('to rename, the file grows, and retries delete no further archives', async (t) => {
    const fixture = fixtureOf(WINDOW);
    await log(fixture, '1 2 3');
    const { renameSync } = fs;
    const failing = t.mock.method(fs, 'renameSync', (from: string, to: string) => {
      if (from.endsWith('a.log')) throw new Error('EBUSY');
      renameSync(from, to);
    });
    await log(fixture, '4 5');
    assert.deepEqual(await log(fixture, '6', RETRY_MS), {
      'a.log': '3\n4\n5\n6\n',
      'old/a.2': '2\n',
    });
    assert.equal(fixture.console.stderr.match(/Cannot roll.*EBUSY/g)?.length, 2);
    failing.mock.restore();
    assert.equal((await log(fixture, '7', 2 * RETRY_MS))['old/a.1'], '3\n4\n5\n6\n');
  });

  it('to rename across file systems, the file is copied', async (t) => {
    const { renameSync } = fs;
    t.mock.method(fs, 'renameSync', (from: string, to: string) => {
      if (from.endsWith('a.log')) throw Object.assign(new Error('EXDEV'), { code: 'EXDEV' });
      renameSync(from, to);
    });
    assert.deepEqual(await log(fixtureOf(WINDOW), '1 2'), { 'a.log': '2\n', 'old/a.1': '1\n' });
  });

  it('to remove a file that was copied across file systems, retries delete nothing', async (t) => {
    fs.mkdirSync('old');
    seed({ 'a.log': 'active\n', 'old/a.1': 'kept\n' });
    const { renameSync, unlinkSync } = fs;
    t.mock.method(fs, 'renameSync', (from: string, to: string) => {
      if (from.endsWith('a.log')) throw Object.assign(new Error('EXDEV'), { code: 'EXDEV' });
      renameSync(from, to);
    });
    t.mock.method(fs, 'unlinkSync', (file: string) => {
      if (file.endsWith('a.log')) throw new Error('EACCES');
      unlinkSync(file);
    });
    const fixture = fixtureOf(WINDOW);
    for (const retry of [0, 1]) await log(fixture, 'x', retry * RETRY_MS);
    const files = await log(fixture, 'x', 2 * RETRY_MS);
    assert.deepEqual(files, { 'a.log': 'active\nx\nx\nx\n', 'old/a.2': 'kept\n' });
  });

  it('to compress, the archive stays uncompressed', async (t) => {
    seed({ 'a.log': 'before\n' });
    t.mock.method(fs, 'fsyncSync', () => assert.fail('EIO'));
    const fixture = fixtureOf(rolling('TimeBased', 'a.%d.gz'));
    assert.deepEqual(await log(fixture, '1', DAY_MS), {
      'a.2031-05-20': 'before\n',
      'a.log': '1\n',
    });
    assert.match(fixture.console.stderr, /^Cannot compress.*EIO/);
  });
});

it('a reopened file is a new one, and is not emptied again', async () => {
  const fixture = fixtureOf(log4j('FileAppender', 'File=a.log', 'Append=false'));
  await fixture.log([event('1')], START_MS);
  fixture.reopen();
  await fixture.log([event('2')], START_MS);
  fs.renameSync('a.log', 'moved');
  fixture.reopen();
  assert.deepEqual(await log(fixture, '3'), { 'a.log': '3\n', moved: '1\n2\n' });
});
