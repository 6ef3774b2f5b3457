/**
 * Defines the interface of a shell command, and parses the numbers in command arguments. A command
 * works the same way whether it was typed at the prompt or given on the command line. Commands that
 * change the shell itself, such as `connect` and `history`, are in `shell.ts`.
 */

import type { ConnectOptions, WatchEvent, ZooKeeperClient } from '@zabra/client';
import type { Arguments } from './argument-parser.ts';
import type { Printer } from './printer.ts';
import { ShellFailure } from './shell-failure.ts';

/** The client methods that the shell uses. Tests supply a fake client. */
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
  /** Returns the error to throw for incorrect usage. */
  usage(): ShellFailure;
}

export interface Command {
  /** The argument syntax, shown after the command name in the usage text. */
  readonly syntax: string;
  /** Printed after the syntax on incorrect usage. */
  readonly optionTable?: string;
  /** The option letters, in the format of `parseArguments`. */
  readonly options?: string;
  readonly longOptions?: readonly string[];
  /** The minimum number of arguments. */
  readonly wordsMin?: number;
  /** Throws on failure. */
  run(context: CommandContext, args: Arguments): Promise<void>;
}

/** Commands by name. */
export type Commands = Readonly<Record<string, Command>>;

/** Parses an option as a Java int; undefined if it is absent. @throws ShellFailure */
export function intOption({ options }: Arguments, name: string): number | undefined {
  const text = options.get(name);
  if (text === undefined) return undefined;
  const value = intOf(text);
  if (value === null) throw new ShellFailure(`-${name} argument must be an int value`);
  return value;
}

/** Returns null unless Java would parse the text as an int. */
export function intOf(text: string): number | null {
  const value = longOf(text);
  return value === null || BigInt.asIntN(32, value) !== value ? null : Number(value);
}

/** Returns null unless Java would parse the text as a long. */
export function longOf(text: string): bigint | null {
  if (!/^[+-]?\d+$/.test(text)) return null;
  const value = BigInt(text.replace('+', ''));
  return BigInt.asIntN(64, value) === value ? value : null;
}
