/**
 * Runs each example in the client's pages as a separate program against three Zabra servers, and
 * checks that it prints what its comments say. Only the addresses are substituted, and the ensemble
 * starts empty.
 */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { ClientFixture } from './client-fixture.test-kit.ts';
import { ROOT } from './server-process.ts';

const run = promisify(execFile);
const TIMEOUT_MS = 60_000;

const PAGES = ['docs/guides/client.md', 'docs/reference/client.md'];
const TEXT = PAGES.map((page) => readFileSync(join(ROOT, page), 'utf8')).join('\n');

interface Example {
  /** The heading of the example's section. */
  readonly heading: string;
  readonly code: string;
  /** The expected output, from the example's comments. */
  readonly prints: readonly string[];
}

function examplesIn(text: string): Example[] {
  let heading = '';
  return text.split(/^(?=## |```js$)/m).flatMap((part) => {
    heading = /^## (.*)/.exec(part)?.[1] ?? heading;
    const code = /^```js\n([^]*?)\n```$/m.exec(part)?.[1];
    if (code === undefined) return [];
    const comments = [...code.matchAll(/console\.log\(.*\);(?: \/\/ (.*))?$/gm)];
    return [{ heading, code, prints: comments.flatMap(([, said = '']) => said.split(' // ')) }];
  });
}

/** Builds a module: the imports, a `zk` client unless the example creates one, then the rest. */
function moduleOf(code: string, servers: string): string {
  const isImport = (line: string): boolean => line.startsWith('import ');
  const lines = code.replaceAll(/'(?:127|zk1)[\w.:,]*(\/app)?'/g, `'${servers}$1'`).split('\n');
  const makesClient = /^const zk = /m.test(code);
  return [
    ...lines.filter(isImport),
    ...(makesClient
      ? []
      : [
          "import { connect as connectClient } from '@zabra/client';",
          `const zk = await connectClient('${servers}');`,
        ]),
    ...lines.filter((line) => !isImport(line)),
    ...(makesClient ? [] : ['await zk.close();']),
  ].join('\n');
}

describe("the examples of the client's pages", { concurrency: 1 }, () => {
  const examples = examplesIn(TEXT);
  const directory = mkdtempSync(join(tmpdir(), 'zabra-document-'));
  let fixture: ClientFixture;
  before(async () => {
    fixture = await ClientFixture.start('zabra');
    const { ca, cert } = fixture.as('me');
    writeFileSync(join(directory, 'ca.pem'), String(ca));
    writeFileSync(join(directory, 'me.pem'), String(cert));
    symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  });
  after(async () => {
    await fixture.end(false);
    rmSync(directory, { recursive: true });
  });

  it('exist', () => {
    const headings = new Set(examples.map(({ heading }) => heading));
    for (const wanted of ['A first program', 'Who the client is', 'Operations', 'Watches']) {
      assert.ok(headings.has(wanted), `There is no example under "${wanted}"`);
    }
  });

  for (const [index, { heading, code, prints }] of examples.entries()) {
    it(`${heading}, example ${index + 1}, prints the documented output`, async () => {
      assert.ok(
        prints.length > 0 && !prints.includes(''),
        'a line that says nothing of its output',
      );
      const file = join(directory, `example-${index}.mjs`);
      writeFileSync(file, moduleOf(code, fixture.ensemble.connectString));
      const options = { cwd: directory, timeout: TIMEOUT_MS };
      const { stdout, stderr } = await run(process.execPath, [file], options);
      assert.deepEqual(stdout.trimEnd().split('\n'), prints);
      assert.equal(stderr, '');
    });
  }
});
