/** Tests LogWriter with a file that blocks writes: a named pipe that has no reader yet. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { it } from 'node:test';
import type { LogFilePlan, OutputAppender } from '../../config/log-plan.ts';
import { bySize, fixtureOf, rolling, useWorkingDirectory } from './log-configurations.test-kit.ts';
import { BACKLOG_CHARACTERS_MAX, LogWriter } from './log-writer.ts';
import { RollingFile } from './rolling-file.ts';

useWorkingDirectory();

it('LogWriter does not wait for a stalled file, and diverts what exceeds its backlog', async () => {
  execFileSync('mkfifo', ['pipe']);
  const file = { path: path.resolve('pipe'), appends: true, rolling: null };
  let diverted = '';
  const writer = new LogWriter([file], 0, (text) => void (diverted += text));
  writer.write(file, ['x'.repeat(BACKLOG_CHARACTERS_MAX)], 0);
  writer.write(file, ['one\n'], 0);
  writer.write(file, ['two\n'], 0);
  let byteCount = 0;
  for await (const chunk of fs.createReadStream('pipe')) {
    byteCount += (chunk as Buffer).length;
    if (byteCount >= BACKLOG_CHARACTERS_MAX) writer.flush();
  }
  assert.equal(byteCount, BACKLOG_CHARACTERS_MAX);
  assert.match(diverted, /^Writing to the log files is too slow.*\none\ntwo\n$/);
});

it('LogWriter diverts only the lines that it abandons at exit', async () => {
  execFileSync('mkfifo', ['pipe']);
  const healthy = { path: path.resolve('a'), appends: true, rolling: null };
  const stalled = { ...healthy, path: path.resolve('pipe') };
  const reader = fs.openSync('pipe', fs.constants.O_RDONLY | fs.constants.O_NONBLOCK);
  let diverted = '';
  const writer = new LogWriter([healthy, stalled], 0, (text) => void (diverted += text));
  writer.write(healthy, ['written\n'], 0);
  writer.write(stalled, [`${'x'.repeat(2 << 20)}\n`], 0);
  writer.write(healthy, ['queued\n'], 0);
  writer.flush();
  // Lets the thread finish its write.
  let byteCount = 0;
  for await (const chunk of new net.Socket({ fd: reader, writable: false })) {
    byteCount += (chunk as Buffer).length;
    if (byteCount > 2 << 20) break;
  }
  assert.match(diverted, /^Cannot flush the log files.*\nx+\nqueued\n$/);
  assert.equal(fs.readFileSync('a', 'utf8'), 'written\n');
});

for (const suffix of ['gz', 'zip']) {
  it(`RollingFile reports progress while a write waits for a .${suffix} archive`, async () => {
    const { loggers } = fixtureOf(rolling('FixedWindow', `a.%i.${suffix}`, '', bySize('1KB'))).plan;
    const [appender] = loggers.get('')?.appenders ?? [];
    const { destination } = appender as OutputAppender;
    fs.writeFileSync('a.log', 'x'.repeat(1 << 20));
    let count = 0;
    const surroundings = { divert: assert.fail, isActive: () => false, onProgress: () => count++ };
    const file = new RollingFile(destination as LogFilePlan, 0, surroundings);
    await file.write(['x'.repeat(2000), 'last\n'], 0);
    assert.ok(count >= 16, `${count} reports`);
    await file.close();
  });
}
