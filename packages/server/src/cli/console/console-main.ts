/** `zabra console`: serves the web console for an ensemble until it is interrupted. */

import process from 'node:process';
import v8 from 'node:v8';
import type { Command } from 'commander';
import { startConsole } from '../../console/console-server.ts';
import { ADMIN_PORT_DEFAULT } from '../status/status-main.ts';
import { newCommand, withExamples } from '../terminal/examples.ts';
import { EXIT_FAILED, EXIT_INVALID, endWith, print } from '../terminal/exit.ts';
import { ADMIN_PORT_OPTION, repeated, withSession } from '../terminal/session-options.ts';
import { addressText, type ConsoleFlags, consoleOptions } from './console-options.ts';

export function consoleCommand(): Command {
  const program = newCommand(
    'zabra console',
    'Serve a web console that shows the members, znodes, clients and history of an ensemble',
  )
    .argument('[servers]', 'One or more members, as host:port,host:port', '127.0.0.1:2181')
    .option('--allow-edits', 'Let visitors edit znodes, subject to the ACL of each znode')
    .option(
      '--history <location>',
      "Show past changes to znodes by reading transaction logs. <location> is a server's data " +
        'directory, its zoo.cfg, or a backup made with "zabra snapshot save --schedule"',
    )
    .addOption(
      repeated(
        '--audit-log <location>',
        'With --history, show who made each change, using this audit log file or directory; ' +
          'may be repeated',
      ),
    )
    .addOption(
      repeated(
        '--admin <scheme:id>',
        'Let this user (sasl:USER or digest:USER:HASH) see session IDs; may be repeated. The ' +
          'console normally hides the IDs to prevent session hijacking',
      ),
    )
    .option('--listen <host:port>', 'Listen address; port 0 selects a free port', '127.0.0.1:2180')
    .option('--url <url>', 'Public URL of the console, if visitors connect from other machines')
    .option('--tls-cert <file>', 'Serve HTTPS with this PEM certificate chain')
    .option('--tls-key <file>', 'PEM private key of --tls-cert')
    .option('--behind-proxy', 'Allow remote access over plain HTTP; use only behind a TLS proxy')
    .option(
      '--token-file <file>',
      'File with the access token that visitors need to open the console (default: a random ' +
        'token, printed at startup)',
    )
    .option(...ADMIN_PORT_OPTION, ADMIN_PORT_DEFAULT)
    .action((servers: string, flags: ConsoleFlags) =>
      endWith(EXIT_INVALID, () => run(servers, flags)),
    );
  return withExamples(
    withSession(program),
    ['zabra console zk1:2181', 'zabra console --allow-edits --history /backups/zk zk1:2181'],
    '--auth is used only to discover the members. Visitors sign in with their own credentials.',
  );
}

async function run(servers: string, flags: ConsoleFlags): Promise<void> {
  const options = consoleOptions(servers, flags);
  // By default, garbage from long child lists may grow to several times the live heap.
  v8.setFlagsFromString('--heap-growing-percent=50');
  const running = await startConsole(options).catch((error: NodeJS.ErrnoException) => {
    if (error.syscall !== 'listen' && error.syscall !== 'getaddrinfo') throw error;
    process.exitCode = EXIT_FAILED;
    const reason = error.code === 'EADDRINUSE' ? 'another program uses it' : error.message;
    throw new Error(`Cannot listen on ${flags.listen}: ${reason}. Use a different --listen`);
  });
  const address = addressText(options, running.port);
  const mode = options.allowsEdits ? 'edits allowed' : 'read-only';
  // A token from a file outlives this process, so it stays out of logs.
  const query = flags.tokenFile === undefined ? `?token=${options.token}` : '';
  print(`Console for ${options.servers} (${mode}): ${address}${query}`);
  const stop = (): void => void running.close().finally(() => process.exit(0));
  // `zabra ensemble` starts the console with an IPC channel, which closes if the parent dies.
  for (const event of ['SIGINT', 'SIGTERM', 'disconnect'] as const) process.once(event, stop);
}
