/** A member with a versioned member list joins servers that run without reconfiguration. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { it } from 'node:test';
import { TestEnsemble } from '../process/ensemble.ts';
import { waitFor } from '../process/wait-for.ts';

it('follows a leader at version 0 only if both have the same voters', async () => {
  await TestEnsemble.run({ kinds: ['zabra', 'apache-3.9.5', 'apache-3.9.5'] }, async (ensemble) => {
    await ensemble.start();
    const ours = ensemble.servers[0] ?? assert.fail();
    const lines = readFileSync(ours.configFile, 'utf8').split('\n');
    const members = lines.filter((line) => line.startsWith('server.'));
    const restartWith = async (listed: readonly string[]): Promise<void> => {
      await ours.end('SIGKILL');
      await ensemble.leader();
      const file = `${ours.configFile}.dynamic.200000000`;
      writeFileSync(file, listed.join('\n'));
      const rest = lines.filter((line) => !members.includes(line));
      writeFileSync(
        ours.configFile,
        [...rest, 'reconfigEnabled=true', `dynamicConfigFile=${file}`].join('\n'),
      );
      ours.start();
    };
    await restartWith([...members, 'server.4=127.0.0.1:1:2:observer']);
    const leader = await ensemble.leader();
    await waitFor('a refusal', 30_000, () =>
      leader.log().includes('Follower is ahead of the leader'),
    );
    await restartWith(members);
    assert.equal(await ours.waitUntilServing(), 'follower');
  });
});
