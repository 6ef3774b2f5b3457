/** Tests that other users of the machine get nothing from the servers of the sizing. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@zabra/client';
import { loadSettings } from '#server/config/zoo-cfg.js';
import { LoadConnection } from '#server/trial/sizing/load-connection.js';
import { LocalServers } from '#server/trial/sizing/local-servers.js';
import { apacheProgram, zabraProgram } from '#server/trial/sizing/server-programs.js';
import { GOLDEN_DATA, newPath } from '#server/trial/trial.test-kit.js';
import { CACHE, ROOT } from '../process/server-process.ts';

const { peer } = loadSettings([join(ROOT, 'zoo.cfg')], {}, '', 'serve', 'dataDir=/data');
const PROGRAMS = [zabraProgram(peer), apacheProgram(join(CACHE, 'apache-3.9.5'), peer, 0)];

for (const program of PROGRAMS) {
  test(`${program.name} serves only the trial's own login`, async () => {
    const directory = newPath();
    await using servers = await LocalServers.create(program, directory);
    await servers.start(join(GOLDEN_DATA, 'version-2/snapshot.0'));
    const [port = 0] = servers.clientPorts;
    const own = new LoadConnection(port, servers.login.client);
    assert.equal(await own.opened, true);
    own.close();
    const read = async (): Promise<void> => {
      await using stranger = await connect(`127.0.0.1:${port}`);
      await stranger.getChildren('/');
    };
    await assert.rejects(read, { code: 'SESSIONCLOSEDREQUIRESASLAUTH' });
    const config = readFileSync(join(directory, '1/zoo.cfg'), 'utf8');
    assert.match(config, /^quorum\.auth\.serverRequireSasl=true$/m);
  });
}
