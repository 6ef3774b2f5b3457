/**
 * An Apache ZooKeeper 3.10.0 leader assigns a Zabra member a second client address, for TLS, which
 * earlier versions do not support. The member must adopt and persist that configuration, and open
 * the port at its next start.
 */

import { connect as dial } from 'node:net';
import { describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { QuorumKeys } from '../process/quorum-security.test-kit.ts';
import { MixedEnsemble } from './mixed-ensemble.ts';

describe('a client address for TLS', () => {
  const keys = new QuorumKeys();

  it('is assigned to a Zabra member by a reconfiguration on a 3.10.0 leader', async (t) => {
    t.after(() => keys.end());
    const stores = keys.tls().map((line) => line.replace('ssl.quorum.', 'ssl.'));
    const extra = ['reconfigEnabled=true', 'skipACL=yes', ...stores];
    const kinds = ['zabra', 'apache-3.10.0'] as const;
    await MixedEnsemble.run({ kinds, leader: 2, extra }, async (ensemble) => {
      const [port = 0] = await freePorts(1);
      const [ours, theirs] = [ensemble.server(1), ensemble.server(2)];
      const admin = await connect(`127.0.0.1:${theirs.clientPort}`);
      const before = Buffer.from((await admin.getConfig()).data ?? []).toString();
      const line = `${/^server\.1=.*$/m.exec(before)?.[0]};127.0.0.1:${port}`;
      await admin.reconfig({ joining: line });
      await admin.close();
      await ensemble.writeThrough(ours);
      await ours.waitForLog(new RegExp(`127.0.0.1:${port} opens at the next restart`));
      await ours.end('SIGTERM');
      await ensemble.start(1);
      await new Promise((resolve, reject) => {
        const socket = dial(port, '127.0.0.1', () => socket.destroy());
        socket.on('close', resolve).on('error', reject);
      });
      await ensemble.writeThroughAll();
      await ensemble.assertEqual();
    });
  });
});
