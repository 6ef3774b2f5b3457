/** Tests backups and copies whose source is not the expected one, or disappears. */

import fs from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { connect } from '@zabra/client';
import { createMany, DEADLINE_MS, expect, schedule, stop, withServer } from './backup-fixture.ts';
import { TestEnsemble } from './ensemble.ts';
import { zabra } from './recover-command.ts';
import { waitFor } from './wait-for.ts';

it('distinguishes a rebuilt ensemble from an old one with a higher zxid due to sessions', () =>
  withServer(
    () => [],
    async (old, oldClient, oldHome) => {
      const saves = join(old.directory, 'saves/');
      await oldClient.create('/old');
      for (let count = 0; count < 10; count++) await (await connect(old.connectString(1))).close();
      const config = join(oldHome, 'zoo.cfg');
      await expect(1, /to save a subtree/, 'snapshot', 'save', `${config}:/app`, saves);
      await expect(0, /Ignoring --id.*Saved/s, 'snapshot', 'save', config, saves, '--id', '7');
      await withServer(
        () => [],
        async (_, client, home) => {
          await createMany(client, '/new', 3);
          const file = `${saves}zabra.snapshot.gz`;
          await expect(0, /Saved/, 'snapshot', 'save', join(home, 'zoo.cfg'), file);
        },
      );
      const target = join(old.directory, 'restored');
      await expect(1, /later data, from a different history/, 'snapshot', 'restore', saves, target);
    },
  ));

it('copies and restores refuse a snapshot that differs from its digest', () =>
  withServer(
    () => [],
    async (ensemble, client, home) => {
      await client.create('/app', 'VALUE');
      await createMany(client, '/app/n', 5);
      const [saved, mixed] = [join(home, 'saved'), join(home, 'snapshot.2')];
      await expect(0, /Saved/, 'snapshot', 'save', join(home, 'zoo.cfg'), saved);
      // This change preserves the Adler-32, so all of the file's checksums remain valid.
      fs.writeFileSync(mixed, fs.readFileSync(saved, 'latin1').replace('VALUE', 'W?MUE'), 'latin1');
      const [from, to] = [`${mixed}:/app`, `${ensemble.connectString(1)}/copy`];
      const refusal = /it is a fuzzy/;
      await expect(1, refusal, 'snapshot', 'restore', from, to, '--yes');
      await expect(1, refusal, 'tree', 'cp', from, to);
      await expect(1, refusal, 'tree', 'export', from);
      await expect(0, refusal, 'tree', 'ls', from);
      await expect(0, /6 znodes created/, 'tree', 'cp', from, to, '--accept-inexact');
      await expect(0, /0 znodes created/, 'tree', 'cp', `${saved}:/app`, to);
      await expect(1, /has no port/, 'snapshot', 'restore', saved, '127.0.0.1/app', '--yes');
    },
  ));

it('does not mistake a standalone server for the ensemble it was restored from', () =>
  withServer(
    () => [],
    async (_, __, home) => {
      const saved = join(home, 'saved');
      await expect(0, /Saved/, 'snapshot', 'save', join(home, 'zoo.cfg'), saved);
      await TestEnsemble.run({ kinds: ['zabra'] }, async (alone) => {
        await expect(
          0,
          /Restored/,
          'snapshot',
          'restore',
          saved,
          alone.servers[0]?.configFile ?? '',
        );
        await alone.start();
        await expect(1, /is standalone/, 'snapshot', 'save', alone.connectString, `${saved}2`);
        await expect(0, /standalone/, 'status', alone.connectString);
      });
    },
  ));

it('does not mirror a stored copy of a half-moved subtree without confirmation', () =>
  withServer(
    () => [],
    async (ensemble, client, home) => {
      for (const path of ['/x', '/x/a', '/x/zabra-moving', '/y', '/y/a', '/y/a/moved']) {
        await client.create(path);
      }
      const [config, servers] = [join(home, 'zoo.cfg'), ensemble.connectString(1)];
      const [text, refusal] = [join(home, 'x.yaml'), /an interrupted move/];
      await expect(0, /^/, 'tree', 'export', `${servers}/x`, text);
      await expect(1, refusal, 'tree', 'export', `${servers}/x/a`);
      await expect(1, refusal, 'tree', 'cp', `${servers}/x/a`, `${servers}/fresh`);
      await expect(1, refusal, 'tree', 'import', text, `${servers}/y`, '--mirror');
      await expect(1, refusal, 'tree', 'cp', `${config}:/x/a`, `${servers}/y/a`, '--mirror');
      const restore = ['snapshot', 'restore', `${config}:/x`, `${servers}/x`, '--yes'];
      await expect(1, /unfinished move had deleted a part of "\/x"/, ...restore);
      await expect(0, / 0 deleted/, ...restore, '--accept-inexact');
    },
  ));

it('keeps recording when its working directory is deleted', () =>
  withServer(
    () => [],
    async (ensemble, client) => {
      const to = join(ensemble.directory, 'log');
      const recorder = await schedule(ensemble.connectString(1), to);
      fs.rmSync(join(to, 'version-2'), { recursive: true, maxRetries: 5 });
      await client.create('/after');
      await waitFor('the write in the archive', DEADLINE_MS, async () =>
        /^\/?after$/m.test((await zabra('tree', 'ls', `${to}:/`)).text),
      );
      await stop(recorder);
      await expect(1, /holds a scheduled backup/, 'snapshot', 'save', to, to);
    },
  ));

it('detects an emptied backup, and never overwrites one with another history', () =>
  withServer(
    () => [],
    async (ensemble, client, home) => {
      const saves = join(ensemble.directory, 'saves/');
      await client.create('/old');
      await expect(0, /Saved/, 'snapshot', 'save', join(home, 'zoo.cfg'), saves);
      await expect(0, /Saved/, 'snapshot', 'save', join(home, 'zoo.cfg'), saves);
      fs.mkdirSync(`${saves}version-2`);
      fs.writeFileSync(`${saves}version-2/log.1`, '');
      await expect(
        1,
        /has the saved snapshot .* and a server's files/,
        'snapshot',
        'verify',
        saves,
      );
      fs.rmSync(`${saves}version-2`, { recursive: true });
      fs.writeFileSync(`${saves}newer`, '');
      await expect(0, /Not checked: "newer"/, 'snapshot', 'verify', saves);
      fs.renameSync(`${saves}newer`, `${saves}newer.gz`);
      await expect(1, /"newer\.gz" is damaged/, 'snapshot', 'verify', saves);
      await withServer(
        () => [],
        async (_, rebuilt, other) => {
          await rebuilt.create('/new');
          await expect(1, /the same zxid/, 'snapshot', 'save', join(other, 'zoo.cfg'), saves);
        },
      );
    },
  ));
