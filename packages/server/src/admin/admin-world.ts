/**
 * Supplies the AdminServer's commands with system properties, the text of zoo.cfg and the
 * timestamps of snapshot files. Also sets up TLS for the AdminServer.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { AdminSettings } from '../config/admin-settings.ts';
import type { ServerSettings } from '../config/settings.ts';
import type { LogSink } from '../io/logging/log-lines.ts';
import type { Preface } from '../io/net/net.ts';
import { TlsFront } from '../io/tls/tls-front.ts';
import { snapshotName } from '../log/file-names.ts';
import type { TlsStats } from '../peer/context/server-stats.ts';
import type { AdminWorld } from '../peer/view/admin-commands.ts';

/** Maximum concurrent handshakes. */
const HANDSHAKES_MAX = 64;
const SILENCE_MS_MAX = 10_000;
const SECOND_MS = 1000;

export function adminWorld({ peer, edge }: ServerSettings): AdminWorld {
  return {
    properties: edge.properties,
    configText: peer.ensemble === null ? edge.configText : null,
    snapshotTime: (zxid) => {
      const file = path.join(edge.directories.snap, snapshotName(zxid));
      const { mtimeMs } = fs.statSync(file, { throwIfNoEntry: false }) ?? { mtimeMs: 0 };
      return Math.floor(mtimeMs / SECOND_MS);
    },
  };
}

/** Returns null if TLS is off. Throws ConfigError if the TLS files cannot be used. */
export function adminPreface(
  { tls, takesPlain }: AdminSettings,
  log: LogSink,
  { expiries }: TlsStats,
): Preface | null {
  if (tls === null) return null;
  const settings = {
    ...tls,
    checksClientAddress: false,
    reloadsFiles: true,
    handshakesMax: HANDSHAKES_MAX,
    closesOldest: true,
    silenceMs: SILENCE_MS_MAX,
  };
  const { secure, unified } = new TlsFront(
    settings,
    (level, message) => log([{ level, thread: 'main', source: 'JettyAdminServer', message }]),
    { expiries },
  );
  return takesPlain ? unified : secure;
}
