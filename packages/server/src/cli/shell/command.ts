/**
 * Command: one word of the shell. Commands know the client and the printer and nothing of where
 * their words came from; those that change the shell itself (`connect`, `history` ...) stand with
 * it.
 */

import type { ConnectOptions, WatchEvent, ZooKeeperClient } from '@zabra/client';
import type { Arguments } from './argument-parser.ts';
import type { Printer } from './printer.ts';
import { ShellFailure } from './shell-failure.ts';

/** What the client offers, whoever does: tests have one without a server. */
export type ShellClient = Pick<ZooKeeperClient, keyof ZooKeeperClient>;

/** Begins to connect and returns at once. */
export type OpenClient = (servers: string, options: ConnectOptions) => ShellClient;

export interface CommandContext {
  readonly client: ShellClient;
  readonly printer: Printer;
  /** Prints the events of the watches that commands set. */
  readonly watch: (event: WatchEvent) => void;
  /** An ephemeral was created: the session must outlive a one-shot command. */
  onEphemeral(): void;
  /** What to throw when the command is not used as it should be. */
  usage(): ShellFailure;
}

export interface Command {
  /** What follows the name in the usage. */
  readonly syntax: string;
  /** What follows the syntax when the command is not used so. */
  readonly optionTable?: string;
  /** As `parseArguments` takes them. */
  readonly options?: string;
  readonly longOptions?: readonly string[];
  /** How many words it cannot do without. */
  readonly wordsMin?: number;
  /** Throws what went wrong; returns when all went well. */
  run(context: CommandContext, args: Arguments): Promise<void>;
}

/** By name. */
export type Commands = Readonly<Record<string, Command>>;

/** The int of that option as Java reads it; undefined when it is not given. @throws ShellFailure */
export function intOption({ options }: Arguments, name: string): number | undefined {
  const text = options.get(name);
  if (text === undefined) return undefined;
  const value = intOf(text);
  if (value === null) throw new ShellFailure(`-${name} argument must be an int value`);
  return value;
}

/** Null for what Java does not take for an int. */
export function intOf(text: string): number | null {
  const value = longOf(text);
  return value === null || BigInt.asIntN(32, value) !== value ? null : Number(value);
}

/** Null for what Java does not take for a long. */
export function longOf(text: string): bigint | null {
  if (!/^[+-]?\d+$/.test(text)) return null;
  const value = BigInt(text.replace('+', ''));
  return BigInt.asIntN(64, value) === value ? value : null;
}
