/**
 * Writes zoo.cfg and the other configuration files for servers that `zabra` commands set up:
 * servers in Kubernetes pods and containers, the members of a local ensemble, and the observer that
 * copies data for a backup. In zoo.cfg, the caller's settings keep their order and precede the
 * `server.N` lines.
 */

import fs from 'node:fs';
import process from 'node:process';
import { propertyLine } from '../config/properties-file.ts';

type Settings = Readonly<Record<string, string | number | boolean>>;

/** A zoo.cfg that parses back to these settings, whatever the values contain. */
export function zooCfgText(settings: Settings, lines: readonly string[] = []): string {
  const own = Object.entries(settings).map(([key, value]) => propertyLine(key, String(value)));
  return `${[...own, ...lines].join('\n')}\n`;
}

/** A member's address. An omitted role or client port is left out of its line. */
interface MemberEndpoint {
  readonly host: string;
  readonly quorumPort?: number | string;
  readonly electionPort?: number | string;
  readonly role?: string | undefined;
  readonly clientPort?: number | string;
}

/** `server.1=host:2888:3888:participant;2181` */
export function serverLine(id: number | string, place: MemberEndpoint): string {
  const { host, quorumPort = 2888, electionPort = 3888, role, clientPort } = place;
  const suffix = role === undefined ? '' : `:${role}`;
  const clients = clientPort === undefined ? '' : `;${clientPort}`;
  return `server.${id}=${host}:${quorumPort}:${electionPort}${suffix}${clients}`;
}

/**
 * Replaces whole files, by path. All are first written to temporary files, so that a full or
 * read-only disk changes nothing. Throws the system's error.
 */
export function replaceFiles(
  texts: Readonly<Record<string, string>>,
  options: fs.WriteFileOptions = {},
): void {
  const files = Object.entries(texts).map(([file, text]) => {
    return { file, text, aside: `${file}.${process.pid}.new` };
  });
  try {
    for (const { aside, text } of files) fs.writeFileSync(aside, text, options);
    for (const { aside, file } of files) fs.renameSync(aside, file);
  } finally {
    // Check for existence first: a read-only directory refuses even to remove a missing file.
    for (const { aside } of files) if (fs.existsSync(aside)) fs.rmSync(aside);
  }
}
