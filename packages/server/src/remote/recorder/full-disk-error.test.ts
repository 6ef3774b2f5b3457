/** Tests that the error about a full disk does not depend on the order of stdout and stderr. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { fullDiskError } from './full-disk-error.ts';

const ERROR = 'Cannot create "log.b" in "/backup": ENOSPC: no space left on device, write';
const LOGGED = `2027-01-01 20:25:42,112 [myid:7] - ERROR [QuorumPeer[myid=7]:Peer@0] - ${ERROR}`;
const PRINTED = `Severe unrecoverable error, exiting: ${ERROR}`;

it('gives the error without a prefix, whichever line comes last', () => {
  assert.equal(fullDiskError([LOGGED, PRINTED]), ERROR);
  assert.equal(fullDiskError([PRINTED, LOGGED]), ERROR);
});

it('removes both prefixes from the log line of a failed start', () => {
  assert.equal(fullDiskError([PRINTED, LOGGED.replace(ERROR, PRINTED)]), ERROR);
});

it('finds nothing in other errors', () => {
  assert.equal(fullDiskError([PRINTED.replace('ENOSPC', 'EIO')]), undefined);
});
