/**
 * Tests Zabra observers that connect to Zabra followers: TLS and SASL on the observer master port,
 * and what their clients see during a leadership transfer.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { PATIENT, TestEnsemble } from './ensemble.ts';
import { askWord } from './four-letter-word.ts';
import { drillSecuredMasters, MASTER_SECURITY, masterOf } from './observer-masters.test-kit.ts';
import { runningMs } from './running-clock.ts';
import { UnbrokenWriter } from './unbroken-writer.ts';
import { waitFor } from './wait-for.ts';
import { longestGapMs } from './writer.ts';

const DEADLINE_MS = 30_000;
/** Allows for a loaded machine. */
const PAUSE_MS_MAX = 3000;
const WRITES = 50;

describe('an observer connected to followers', { concurrency: 1 }, () => {
  for (const [name, lines] of MASTER_SECURITY) {
    it(`finds a master, and another when it fails, over ${name}`, async () => {
      await drillSecuredMasters(['zabra', 'zabra', 'zabra', 'zabra'], lines);
    });
  }

  for (const isMasterNext of [false, true]) {
    const next = isMasterNext ? 'its follower' : 'another follower';
    it(`keeps its client connections when leadership is transferred to ${next}`, async () => {
      const [port] = await freePorts(1);
      const options = {
        kinds: ['zabra', 'zabra', 'zabra', 'zabra'] as const,
        observers: [4],
        hostsOf: (sid: number): readonly string[] => [`127.0.0.${sid}`],
        extra: [`observerMasterPort=${port}`, '4lw.commands.whitelist=*,rqld', ...PATIENT],
      };
      await TestEnsemble.run(options, async (ensemble) => {
        await ensemble.start();
        const master = await masterOf(ensemble, 0);
        const leader = ensemble.servers.indexOf(await ensemble.leader()) + 1;
        const successor = ensemble.servers[(isMasterNext ? master : 6 - leader - master) - 1];
        const observer = ensemble.servers[3];
        assert.ok(successor !== undefined && observer !== undefined);
        const writer = await UnbrokenWriter.begin(observer.clientPort, '/writes');
        await writer.progress(WRITES);
        const sinceMs = runningMs();
        assert.match(await askWord(successor.clientPort, 'rqld'), /^Sent leadership request/);
        await waitFor('the leader that was asked for', DEADLINE_MS, async () => {
          if ((await successor.mode()) === 'leader') return true;
          // Ask again: a transfer is cancelled if the machine stalls for a second.
          await askWord(successor.clientPort, 'rqld');
          return false;
        });
        await writer.progress(WRITES);
        await writer.end();
        const pauseMs = longestGapMs(writer.acknowledgedMs, sinceMs);
        assert.ok(pauseMs < PAUSE_MS_MAX, `without service for ${pauseMs} ms`);
      });
    });
  }
});
