/** Tests LogRedirection on a disk that fills up and then has free space again. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { useWorkingDirectory } from './log-configurations.test-kit.ts';
import { LogRedirection } from './log-redirection.ts';

useWorkingDirectory();

const DROPPED = 'Dropped 3 log lines (cannot write the file): ENOSPC\n';
const read = (): string => fs.readFileSync('out', 'utf8');

function open(t: TestContext, report?: (text: string) => void): LogRedirection {
  const fd = fs.openSync('out', 'a');
  t.after(() => fs.closeSync(fd));
  return new LogRedirection(fd, 'the file', report);
}

/** Writes four lines to a disk that fills up in the middle of the second. */
function overfilled(t: TestContext, report?: (text: string) => void): LogRedirection {
  const output = open(t, report);
  const { writeSync } = fs;
  const full = t.mock.method(fs, 'writeSync', (fd: number, bytes: Buffer) => {
    if (fs.fstatSync(fd).size > 0) throw new Error('ENOSPC');
    return writeSync(fd, bytes, 0, 6);
  });
  output.write('one\ntwo\nthree\n');
  output.write('four\n');
  full.mock.restore();
  return output;
}

describe('LogRedirection', () => {
  it('terminates a partial line and reports the loss before the next line', (t) => {
    const output = overfilled(t);
    for (const line of ['five\n', 'six\n']) output.write(line);
    assert.equal(read(), `one\ntw\n${DROPPED}five\nsix\n`);
  });

  it('reports the loss at exit, in a file that was emptied', (t) => {
    const output = overfilled(t);
    fs.truncateSync('out');
    output.flush();
    assert.equal(read(), DROPPED);
  });

  it('reports the start and the end of the loss elsewhere if it can', (t) => {
    const reports: string[] = [];
    overfilled(t, (text) => reports.push(text)).write('five\n');
    assert.deepEqual(reports, ['Cannot write the file: ENOSPC. Dropping log lines\n', DROPPED]);
    assert.equal(read(), 'one\ntw\nfive\n');
  });

  it('terminates only a partial line from an earlier run', (t) => {
    fs.writeFileSync('out', 'on');
    for (const line of ['two\n', 'three\n']) open(t).write(line);
    assert.equal(read(), 'on\ntwo\nthree\n');
  });
});
