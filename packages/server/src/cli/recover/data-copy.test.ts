/** Tests that the copy made before a recovery is complete and needs no extra permissions. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import { asOrdinaryUser } from '../../config/ordinary-user.test-kit.ts';
import { makeDirectory } from '../../host/program.test-kit.ts';
import { copyData } from './data-copy.ts';

describe('copyData', () => {
  it('works below a directory with execute but no read permission', () => {
    const root = makeDirectory();
    const data = path.join(root, 'above/data');
    const version = path.join(data, 'version-2');
    fs.mkdirSync(version, { recursive: true });
    fs.writeFileSync(path.join(version, 'log.1'), 'x');
    fs.chmodSync(path.join(root, 'above'), 0o100);
    const to = path.join(data, 'copies/copy');
    asOrdinaryUser(root, () => copyData(to, { snap: version, log: version }, []));
    assert.equal(fs.readFileSync(path.join(to, 'version-2/log.1'), 'utf8'), 'x');
    fs.chmodSync(path.join(root, 'above'), 0o700);
    fs.rmSync(root, { recursive: true });
  });
});
