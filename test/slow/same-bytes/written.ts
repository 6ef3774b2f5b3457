/**
 * Hashes what one build's simulated ensembles write to each connection and file, in order and
 * without times. Prints one line per seed, with its number and the hash or the failure.
 *
 *   written.js DIST PLANS FIRST-SEED COUNT
 *
 * The plans come from the older build, at PLANS. Features that it lacks are disabled.
 */

import { createHash, type Hash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { pathToFileURL } from 'node:url';
import { Prng } from '@zabra/protocol';
import type { RunResult } from '#server/sim/simulation.js';
import type { Plan } from '#server/sim/world/plan.js';
import type { SimDisk } from '#server/sim/world/sim-disk.js';
import type { Endpoint } from '#server/sim/world/sim-net.js';

const [dist = '', plans = '', first = '', count = ''] = process.argv.slice(2);

interface Build {
  readonly simulate: (seed: number, listener: null, plan: Plan) => RunResult;
  readonly drawPlan: (prng: Prng) => Plan;
  readonly Endpoint: { readonly prototype: Endpoint };
  readonly SimDisk: { readonly prototype: SimDisk };
}

async function load(folder: string): Promise<Build> {
  const modules = await Promise.all(
    ['simulation', 'sim-net', 'sim-disk', 'plan'].map((name) => {
      // Earlier commits have all of these files in `sim`.
      const moved = path.resolve(folder, `sim/world/${name}.js`);
      const file = fs.existsSync(moved) ? moved : path.resolve(folder, `sim/${name}.js`);
      return import(pathToFileURL(file).href);
    }),
  );
  return Object.assign({}, ...modules) as Build;
}

/** One hash for each direction of a connection and for each disk. */
const streams = new Map<unknown, Hash>();

function streamOf(key: unknown): Hash {
  const known = streams.get(key);
  if (known !== undefined) return known;
  const stream = createHash('sha256');
  streams.set(key, stream);
  return stream;
}

const build = await load(dist);
const { drawPlan } = await load(plans);

const { send } = build.Endpoint.prototype;
build.Endpoint.prototype.send = function sendAndNote(bytes): void {
  streamOf(this).update(bytes);
  send.call(this, bytes);
};

const { submit } = build.SimDisk.prototype;
build.SimDisk.prototype.submit = function submitAndNote(request): void {
  if (request.kind !== 'read') {
    const stream = streamOf(this);
    for (const [name, value] of Object.entries(request)) {
      // Tokens only need to be distinct, so their values are not compared.
      if (name === 'token') continue;
      const pieces: readonly unknown[] = Array.isArray(value) ? value : [value];
      for (const piece of pieces) {
        stream.update(piece instanceof Uint8Array ? piece : `${name}=${String(piece)};`);
      }
    }
  }
  submit.call(this, request);
};

for (let seed = Number(first); seed < Number(first) + Number(count); seed++) {
  streams.clear();
  const plan = Object.assign({ undeclared: [] }, drawPlan(new Prng(seed)));
  const { failure } = build.simulate(seed, null, plan);
  const all = createHash('sha256');
  for (const stream of streams.values()) all.update(stream.digest());
  process.stdout.write(`${seed} ${failure?.property ?? all.digest('hex')}\n`);
}
