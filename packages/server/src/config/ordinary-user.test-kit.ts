/** Applies an ordinary user's file permissions, even when the tests run as root. */

import fs from 'node:fs';

const NOBODY = 65_534;

/** Runs `body` as a non-root user, who owns the files below `root` unless that is empty. */
export function asOrdinaryUser<T>(root: string, body: () => T): T {
  const { geteuid, seteuid } = process;
  if (seteuid === undefined || geteuid?.() !== 0) return body();
  const names = root === '' ? [] : ['', ...fs.readdirSync(root, { recursive: true })];
  for (const name of names) fs.lchownSync(`${root}/${String(name)}`, NOBODY, NOBODY);
  seteuid(NOBODY);
  try {
    return body();
  } finally {
    seteuid(0);
  }
}
