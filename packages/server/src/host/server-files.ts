/**
 * The files of servers that commands set up: those of a pod, of a container, of the local ensemble
 * and of a backup. Settings of zoo.cfg stand in the order given, then the members.
 */

import fs from 'node:fs';
import process from 'node:process';
import { propertyLine } from '../config/properties-file.ts';

type Settings = Readonly<Record<string, string | number | boolean>>;

/** A zoo.cfg that is read back as these settings, whatever stands in the values. */
export function zooCfgText(settings: Settings, lines: readonly string[] = []): string {
  const own = Object.entries(settings).map(([key, value]) => propertyLine(key, String(value)));
  return `${[...own, ...lines].join('\n')}\n`;
}

/** Where a member is; a role or client port that is left out is not in its line. */
interface MemberPlace {
  readonly host: string;
  readonly quorumPort?: number | string;
  readonly electionPort?: number | string;
  readonly role?: string | undefined;
  readonly clientPort?: number | string;
}

/** `server.1=host:2888:3888:participant;2181` */
export function serverLine(id: number | string, place: MemberPlace): string {
  const { host, quorumPort = 2888, electionPort = 3888, role, clientPort } = place;
  const suffix = role === undefined ? '' : `:${role}`;
  const clients = clientPort === undefined ? '' : `;${clientPort}`;
  return `server.${id}=${host}:${quorumPort}:${electionPort}${suffix}${clients}`;
}

/**
 * Replaces files whole, by path. All are written beside their places first, so that a full or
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
    // What could not be written is not there, and a read-only directory refuses even that.
    for (const { aside } of files) if (fs.existsSync(aside)) fs.rmSync(aside);
  }
}
