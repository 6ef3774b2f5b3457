/** Runs the load program of each client library against one Zabra server. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { connect } from '@zabra/client';
import { TestEnsemble } from '../../test/integration/process/ensemble.ts';
import { CACHE, ROOT } from '../../test/integration/process/server-process.ts';

export const CLIENTS = ['@zabra/client', "Java's", 'kazoo', 'node-zookeeper-client'] as const;
type Client = (typeof CLIENTS)[number];

interface Load {
  readonly operation: 'get' | 'set';
  readonly outstanding: number;
}

export interface Figures {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The client's CPU time for each operation. */
  readonly processorUs: number;
}

type Run = (client: Client, load: Load, seconds: number) => Figures;

/** Compiles the Java program into `classes`. */
function commandsOf(classes: string): Record<Client, readonly string[]> {
  const jars = join(CACHE, 'apache-3.9.5/lib/*');
  execFileSync('javac', ['-d', classes, '-cp', jars, join(ROOT, 'bench/clients/JavaLoad.java')]);
  const node = [process.execPath, join(import.meta.dirname, 'node.js')];
  return {
    '@zabra/client': [...node, 'zabra'],
    "Java's": ['java', '-cp', `${classes}:${jars}`, 'JavaLoad'],
    kazoo: ['python3', join(ROOT, 'bench/clients/kazoo_load.py')],
    'node-zookeeper-client': [...node, join(CACHE, 'node-client-1.1.3')],
  };
}

export async function withClients(use: (run: Run) => Promise<void>): Promise<void> {
  const env = { ...process.env, PYTHONPATH: join(CACHE, 'kazoo-2.10.0') };
  await TestEnsemble.run({ kinds: ['zabra'] }, async (ensemble) => {
    const commands = commandsOf(join(ensemble.directory, 'classes'));
    await ensemble.start();
    const zk = await connect(ensemble.connectString);
    await zk.create('/bench', Buffer.alloc(1024, 'x'));
    await zk.close();
    await use((client, { operation, outstanding }, seconds) => {
      const [command = '', ...first] = commands[client];
      const load = [ensemble.connectString, operation, String(outstanding), String(seconds)];
      const line = execFileSync(command, [...first, ...load], { env, encoding: 'utf8' });
      const [perSecond = NaN, p50Ms = NaN, p99Ms = NaN, processorUs = NaN] = line
        .split(' ')
        .map(Number);
      return { perSecond, p50Ms, p99Ms, processorUs };
    });
  });
}
