/** Tests creating directories under a parent that can be entered but not read. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, it } from 'node:test';
import { makeDurably } from './make-directory.ts';
import { asOrdinaryUser } from './ordinary-user.test-kit.ts';

describe('makeDurably', () => {
  it('creates directories under an unreadable parent', () => {
    const root = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-make-'));
    fs.chmodSync(root, 0o300);
    const made = path.join(root, 'a/b');
    asOrdinaryUser(root, () => makeDurably(made));
    assert.ok(fs.statSync(made).isDirectory());
    fs.chmodSync(root, 0o700);
    fs.rmSync(root, { recursive: true });
  });
});
