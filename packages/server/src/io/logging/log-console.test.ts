/** Tests LogConsole in a separate process, with a reader that is slow, stalled or closed. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { PIPE_CHARACTERS_MAX } from './log-pipe.ts';

const LINE_LENGTH = 1000;
const OVERFLOW_COUNT = Math.ceil(PIPE_CHARACTERS_MAX / LINE_LENGTH) + 5000;

/** Makes standard output blocking, as another process that shares it does when it exits. */
const BLOCKING = 'if (n === 0) process.stdout._handle.setBlocking(true)';

/** Runs the statements for each `line` and exits; resolves before anything is read. */
async function logging(
  t: TestContext,
  count: number,
  statements: string,
  redirection = '',
  exitCode = 7,
) {
  const program = `
    import fs from 'node:fs';
    import { logConsole } from ${JSON.stringify(new URL('./log-console.js', import.meta.url).href)};
    const { stdout, stderr } = logConsole();
    for (let n = 0; n < ${count}; n++) {
      const line = String(n).padEnd(${LINE_LENGTH - 1}) + '\\n';
      ${statements};
    }
    fs.writeSync(3, 'queued');
    process.exit(${exitCode});`;
  const script = `exec "$0" --input-type=module -e "$1" ${redirection}`;
  const child = spawn('sh', ['-c', script, process.execPath, program], {
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
  });
  t.after(() => child.kill('SIGKILL'));
  // Without a listener, Node.js discards the output of a child that has exited.
  for (const stream of [child.stdout, child.stderr]) stream.on('readable', () => {});
  const exit = once(child, 'exit');
  await once(child.stdio[3] as NodeJS.ReadableStream, 'data');
  return { stdout: child.stdout, stderr: child.stderr, exit };
}

/** The number of complete lines, which must be in order. */
function countOf(output: string): number {
  const lines = output.split('\n').slice(0, -1);
  assert.ok(lines.every((line, n) => line === String(n).padEnd(LINE_LENGTH - 1)));
  return lines.length;
}

describe('LogConsole', { concurrency: true, timeout: 60_000 }, () => {
  for (const name of ['stdout', 'stderr'] as const) {
    it(`writes what is queued for ${name} before the process exits`, async (t) => {
      const child = await logging(t, 5000, `${name}.write(line)`);
      assert.equal(countOf(await text(child[name])), 5000);
      assert.deepEqual(await child.exit, [7, null]);
    });
  }

  it('preserves line order if stdout and stderr share a pipe', async (t) => {
    const child = await logging(t, 5000, '(n % 3 ? stdout : stderr).write(line)', '2>&1');
    assert.equal(countOf(await text(child.stdout)), 5000);
  });

  it('drops output that exceeds its queue, and reports how much', async (t) => {
    const child = await logging(t, OVERFLOW_COUNT, 'stdout.write(line)');
    const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr)]);
    const [, dropped] = /^.*dropping log lines\n.*dropped (\d+) log lines\n$/.exec(errors) ?? [];
    assert.equal(countOf(output) + Number(dropped), OVERFLOW_COUNT);
  });

  it('gives up on a stalled reader, and reports how much is lost', async (t) => {
    const child = await logging(t, 5000, 'stdout.write(line)');
    const [, lost] = /and dropping (\d+) log lines\n$/.exec(await text(child.stderr)) ?? [];
    assert.equal(countOf(await text(child.stdout)) + Number(lost), 5000);
    assert.deepEqual(await child.exit, [7, null]);
  });

  it('does not wait for the reader of a blocking pipe, and loses nothing at exit', async (t) => {
    const child = await logging(t, 5000, `${BLOCKING}; stdout.write(line)`);
    assert.equal(countOf(await text(child.stdout)), 5000);
    assert.deepEqual(await child.exit, [7, null]);
  });

  // `spawn` uses sockets. Shells and containers use FIFOs, which are written without a thread.
  it('does not wait for the reader of a blocking FIFO, and loses nothing at exit', async (t) => {
    const child = await logging(t, 5000, `${BLOCKING}; stdout.write(line)`, '| cat');
    assert.equal(countOf(await text(child.stdout)), 5000);
  });

  for (const [code, signal] of [
    [143, 'SIGTERM'],
    [7, 'SIGKILL'],
  ] as const) {
    it(`exits by ${signal} instead of code ${code} if a write stays blocked`, async (t) => {
      const listener = `if (n === 0) process.once('exit', () => fs.writeSync(2, 'last'))`;
      const child = await logging(
        t,
        5000,
        `${BLOCKING}; ${listener}; stdout.write(line)`,
        '',
        code,
      );
      const [, lost] = /dropping (\d+) log lines\nlast$/.exec(await text(child.stderr)) ?? [];
      assert.deepEqual(await child.exit, [null, signal]);
      // The signal may complete the blocked write, which holds four lines.
      assert.ok([5000, 5004].includes(countOf(await text(child.stdout)) + Number(lost)));
    });
  }

  it('writes without a thread if it cannot start one', async () => {
    const program = `
      import fs from 'node:fs';
      import { LogPipe } from ${JSON.stringify(new URL('./log-pipe.js', import.meta.url).href)};
      for (const stream of [process.stdout, process.stderr]) stream.write('');
      try { for (;;) fs.openSync('/dev/null'); } catch {}
      const pipe = new LogPipe(1, 'the pipe');
      pipe.write('out of descriptors');
      pipe.flush();`;
    const script = 'ulimit -n 200; exec "$0" --input-type=module -e "$1"';
    const child = spawn('sh', ['-c', script, process.execPath, program]);
    assert.equal(await text(child.stdout), 'out of descriptors');
  });

  it('silently discards lines if the reader has closed the pipe', async (t) => {
    const child = await logging(t, 5000, 'stdout.write(line)');
    child.stdout.destroy();
    assert.deepEqual([await text(child.stderr), await child.exit], ['', [7, null]]);
  });
});
