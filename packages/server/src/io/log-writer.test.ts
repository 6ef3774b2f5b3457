/** LogWriter with a file that takes nothing: a named pipe that nobody reads yet. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { useWorkingDirectory } from './log-configurations.test-kit.ts';
import { BACKLOG_CHARACTERS_MAX, LogWriter } from './log-writer.ts';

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
  assert.match(diverted, /^The disk of the log files is too slow.*\none\ntwo\n$/);
});
