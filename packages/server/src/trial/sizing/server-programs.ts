/** The commands that start Zabra's and Apache's servers for the sizing. */

import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { EXECUTABLE } from '../../host/executable.ts';
import type { PeerConfig } from '../../peer/api/peer-config.ts';
import type { ServerProgram } from './local-servers.ts';
import { LOGIN_FLAGS } from './private-login.ts';

const APACHE_MAIN = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
/** The heap that zkServer.sh gives a server by default. */
const APACHE_HEAP_MIB_MIN = 1000;
/** Apache's tree takes more memory than Zabra's, and its collector needs free space. */
const APACHE_HEAP_FACTOR = 8;
const APACHE_JAR = /^zookeeper(?:-(\d[\w.-]*))?\.jar$/;

export function zabraProgram(config: PeerConfig): ServerProgram {
  const command = [process.execPath, EXECUTABLE, 'server', ...flagsOf(config)] as const;
  return { name: 'Zabra', command, settings: settingsOf(config) };
}

/** `home` is an installation of Apache ZooKeeper, or its `lib`. Throws if it has no server. */
export function apacheJars(home: string): { readonly directory: string; readonly name: string } {
  for (const directory of [path.resolve(home, 'lib'), path.resolve(home)]) {
    const isDirectory = fs.existsSync(directory) && fs.statSync(directory).isDirectory();
    const names = isDirectory ? fs.readdirSync(directory) : [];
    const jar = names.map((name) => APACHE_JAR.exec(name)).find((match) => match !== null);
    if (jar !== undefined) return { directory, name: `Apache ${jar[1] ?? 'ZooKeeper'}` };
  }
  throw new Error(
    `Cannot use --apache "${home}": neither it nor its "lib" has a zookeeper-VERSION.jar. ` +
      "Specify the directory of Apache's binary release",
  );
}

export function apacheProgram(home: string, config: PeerConfig, treeBytes: number): ServerProgram {
  const { directory, name } = apacheJars(home);
  const heapMib = Math.max(
    APACHE_HEAP_MIB_MIN,
    Math.ceil((APACHE_HEAP_FACTOR * treeBytes) / 2 ** 20),
  );
  // Without a configuration, Logback would log every request.
  const logging = `-Dlogback.configurationFile=${LOGBACK_FILE}`;
  const options = [`-Xmx${heapMib}m`, logging, ...flagsOf(config)];
  const command = ['java', ...options, '-cp', path.join(directory, '*'), APACHE_MAIN] as const;
  return { name, command, settings: settingsOf(config), files: { [LOGBACK_FILE]: LOGBACK_TEXT } };
}

const LOGBACK_FILE = 'logback.xml';
const LOGBACK_TEXT = `<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%level %message%n</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="out"/></root>
</configuration>
`;

function flagsOf({ juteMaxBufferBytes }: PeerConfig): string[] {
  return [`-Djute.maxbuffer=${juteMaxBufferBytes}`, ...LOGIN_FLAGS];
}

/** The operator's settings that have the largest effect on the cost of a write. */
function settingsOf({ forceSync, snapCount, snapCountMax }: PeerConfig): string[] {
  const snapshots = snapCountMax === undefined ? [`snapCount=${snapCount}`] : [];
  return [`forceSync=${forceSync ? 'yes' : 'no'}`, ...snapshots];
}
