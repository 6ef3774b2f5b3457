/** Tests a scheduled backup whose observer cannot write. Its next log file is `/dev/full`. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { DEADLINE_MS, schedule, stop, withServer } from './backup-fixture.ts';
import { waitFor } from './wait-for.ts';

const WRITE_EVERY_MS = 200;

it('a full disk is reported in one line, and the backup continues', () =>
  withServer(
    () => [],
    async (ensemble, client) => {
      const to = join(ensemble.directory, 'log');
      const backup = await schedule(ensemble.connectString(1), to, '--schedule', '1s');
      await client.create('/data');
      // Each snapshot starts a log file, which is named after one of the next transactions.
      for (let ahead = 1n; ahead <= DEADLINE_MS / WRITE_EVERY_MS; ahead++) {
        const name = `creating.log.${(client.lastZxid + ahead).toString(16)}`;
        fs.symlinkSync('/dev/full', join(to, 'version-2', name));
      }
      const hasResumed = async (): Promise<boolean> => {
        await client.setData('/data', 'x');
        return /ENOSPC.*snapshot of/s.test(backup.out);
      };
      await waitFor('a snapshot after the error', DEADLINE_MS, hasResumed, WRITE_EVERY_MS);
      await stop(backup);
      const lines = `${backup.out}${backup.err}`.split('\n');
      const fromObserver = lines.filter((line) => /ENOSPC|\[myid:/.test(line));
      assert.equal(fromObserver.length, 1, backup.out);
      assert.match(fromObserver[0] ?? '', /exited with 10: Cannot \w+ "log\.\w+".*ENOSPC/);
    },
  ));
