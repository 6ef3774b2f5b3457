/**
 * Copies a large tree from Apache to Zabra with `zabra tree cp`, interrupting it twice with Ctrl-C
 * and restarting it. The trees must be equal, and ten times the znodes may take at most ten times
 * the time and memory. ZABRA_COPY_COUNT sets the initial number of znodes. From 50,000, Apache's
 * server needs more memory, such as ZABRA_APACHE_HEAP=4g.
 */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { connect } from '@zabra/client';
import { Program, ZABRA } from '#server/host/program.test-kit.js';
import { ChangingEnsemble } from '../process/changing-ensemble.ts';
import { waitFor } from '../process/wait-for.ts';

const COUNT = Number(process.env['ZABRA_COPY_COUNT'] ?? 10_000);
const PER_PARENT = 1000;
const BATCH = 500;
/** A tolerance factor for a busy machine. */
const SLACK = 2;

const TELLS_MEMORY =
  'data:text/javascript,process.on("exit",()=>' +
  'process.stderr.write(`memory ${process.resourceUsage().maxRSS}\\n`))';

interface Ran {
  readonly code: number | null;
  readonly text: string;
  readonly seconds: number;
  readonly memoryMib: number;
}

/** Runs `zabra`. If `endsWhen` is given, sends SIGINT once it resolves. */
async function zabra(args: readonly string[], endsWhen?: () => Promise<unknown>): Promise<Ran> {
  const startMs = performance.now();
  const program = new Program(process.execPath, ['--import', TELLS_MEMORY, ZABRA, ...args]);
  if (endsWhen !== undefined) {
    await endsWhen();
    program.process.kill('SIGINT');
  }
  const { code } = await program.ended;
  const text = program.out + program.err;
  const memoryMib = Number(/^memory (\d+)$/m.exec(text)?.[1]) / 1024;
  return { code, text, seconds: (performance.now() - startMs) / 1000, memoryMib };
}

async function fill(servers: string, root: string, count: number): Promise<void> {
  const client = await connect(servers, { sessionTimeoutMs: 20_000 });
  await client.create(root);
  for (let done = 0; done < count; done += BATCH) {
    const parent = `${root}/p${Math.floor(done / PER_PARENT)}`;
    if (done % PER_PARENT === 0) await client.create(parent, 'a parent');
    const names = Array.from({ length: BATCH }, (_, n) => `${parent}/n${done + n}`);
    await client.multi(names.map((path) => ({ op: 'create', path, data: `data of ${path}` })));
  }
  await client.close();
}

it(`copies ${COUNT} znodes, however often it is interrupted`, async () => {
  await ChangingEnsemble.run(['apache-3.10.0', 'zabra'], async (ensemble) => {
    for (const sid of [1, 2]) {
      await ensemble.start(sid, [ensemble.line(sid)]).waitUntilServing(60_000);
    }
    const [from, to] = [ensemble.connectString(1), ensemble.connectString(2)];
    await fill(from, '/tree', COUNT);
    await fill(from, '/large', 10 * COUNT);
    const whole = await zabra(['tree', 'cp', `${from}/tree`, `${to}/whole`]);
    assert.equal(whole.code, 0, whole.text);
    await using target = await connect(to, { sessionTimeoutMs: 20_000 });
    const copied = () => target.getAllChildrenNumber('/tree').catch(() => 0);
    for (let round = 0; round < 2; round++) {
      const before = await copied();
      const hasWritten = () => waitFor('a write', 60_000, async () => (await copied()) > before, 2);
      const broken = await zabra(['tree', 'cp', `${from}/tree`, `${to}/tree`], hasWritten);
      assert.match(
        broken.text,
        /^Interrupted by SIGINT, processed [\d,]+ znodes?,.*same command to continue$/m,
      );
      assert.equal(broken.code, 130);
    }
    const last = await zabra(['tree', 'cp', `${from}/tree`, `${to}/tree`]);
    assert.equal(last.code, 0, last.text);
    assert.doesNotMatch(last.text, / 0 unchanged/);
    const compared = await zabra(['tree', 'diff', `${from}/tree`, `${to}/tree`]);
    assert.equal(compared.code, 0, compared.text.slice(0, 1000));

    const large = await zabra(['tree', 'cp', `${from}/large`, `${to}/large`]);
    assert.equal(large.code, 0, large.text);
    for (const [count, ran] of [
      [COUNT, whole],
      [10 * COUNT, large],
    ] as const) {
      const used = `${ran.seconds.toFixed(1)} s, ${ran.memoryMib.toFixed(0)} MiB`;
      console.log(`# ${count} znodes copied in ${used}`);
    }
    assert.ok(large.seconds < 10 * whole.seconds * SLACK, `${large.seconds} s`);
    assert.ok(large.memoryMib < 10 * whole.memoryMib, `${large.memoryMib} MiB`);
  });
});
