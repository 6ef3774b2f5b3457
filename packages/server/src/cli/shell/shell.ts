/**
 * Shell: runs a command, prints its results and returns an exit code (operations.md 4). The shell
 * keeps the command history and prints watch events. It also owns the client, which the command
 * `connect` replaces and the command `close` closes. Input comes from `interactive.ts` or from the
 * command line.
 */

import { isZooKeeperError, type SessionState, type WatchEvent } from '@zabra/client';
import { versionText } from '../../host/version.ts';
import type { ClientSecurity } from '../../remote/client-configuration.ts';
import { parseArguments, splitLine } from './argument-parser.ts';
import type { OpenClient, ShellClient } from './command.ts';
import { COMMANDS, SHELL_COMMANDS, usageText } from './command-table.ts';
import type { Printer } from './printer.ts';
import {
  EXIT_OK,
  EXIT_UNKNOWN_COMMAND,
  exitCodeOf,
  failureLine,
  limitLine,
  ShellFailure,
} from './shell-failure.ts';
import { ShellLogin } from './shell-login.ts';
import type { ShellOptions } from './shell-options.ts';

/** The number of lines that `history` shows. */
const HISTORY_SHOWN = 11;

/** States as watch events name them. */
const EVENT_STATES: Readonly<Record<SessionState, string>> = {
  CONNECTING: 'Disconnected',
  CONNECTED: 'SyncConnected',
  CONNECTEDREADONLY: 'ConnectedReadOnly',
  CLOSED: 'Closed',
  EXPIRED: 'Expired',
  AUTH_FAILED: 'AuthFailed',
};

export class Shell {
  readonly printer: Printer;
  /** Set by `quit`, and by a failure with `-stop-on-error`, to stop reading input. */
  hasQuit = false;
  /** The exit code of the last command. */
  exitCode: number = EXIT_OK;
  readonly #options: ShellOptions;
  readonly #openClient: OpenClient;
  readonly #tls: ClientSecurity['tls'];
  readonly #login: ShellLogin;
  /** All lines that were run, numbered from 0. `connect` does not reset the history. */
  readonly #history: string[] = [];
  /** One function for all watches, so that an event is printed once. */
  readonly #watch = (event: WatchEvent): void => {
    if (this.#printsWatches) this.printer.watchEvent(event);
  };
  #servers: string;
  #client: ShellClient;
  #printsWatches = true;
  /** The session owns an ephemeral that this shell created. */
  #hasEphemeral = false;
  #stopListening = (): void => {};

  constructor(
    options: ShellOptions,
    printer: Printer,
    openClient: OpenClient,
    security: ClientSecurity,
  ) {
    this.printer = printer;
    this.#options = options;
    this.#openClient = openClient;
    this.#tls = security.tls;
    const shareMs = options.timeoutMs / options.servers.split(',').length;
    this.#login = new ShellLogin(security.sasl, shareMs);
    this.#servers = options.servers;
    this.#client = this.#open();
  }

  get client(): ShellClient {
    return this.#client;
  }

  get prompt(): string {
    // ZooKeeper's shell shows an expired session as CLOSED.
    const state = this.#client.state === 'EXPIRED' ? 'CLOSED' : this.#client.state;
    return `[zk: ${this.#servers}(${state}) ${this.#history.length}] `;
  }

  /** Resolves when there is a session, or when every server has been tried without success. */
  async reached(): Promise<void> {
    const client = this.#client;
    await client.reached().catch(() => {});
    if (client !== this.#client) await this.reached();
  }

  /** Runs one input line. An empty line is ignored and is not added to the history. */
  async runLine(line: string): Promise<void> {
    const words = splitLine(line);
    if (words.length === 0) return;
    this.#history.push(line);
    await this.run(words);
  }

  /** Never throws: errors are printed and set the exit code. */
  async run(words: readonly string[]): Promise<void> {
    try {
      await this.#execute(words);
      // `quit` keeps the exit code of the previous command.
      if (!this.hasQuit) this.exitCode = EXIT_OK;
    } catch (error) {
      const line = failureLine(error);
      // The line is empty if the command has already printed its error.
      if (line !== '') this.printer.errorLine(line);
      const advice = limitLine(error) ?? this.#loginLine(error);
      if (advice !== null) this.printer.errorLine(advice);
      this.exitCode = exitCodeOf(error);
      if (this.#options.stopsOnError) this.hasQuit = true;
    }
  }

  /** Closes the session silently. A session that owns an ephemeral is left to time out. */
  async leave(): Promise<void> {
    this.#stopListening();
    if (this.#hasEphemeral) this.#client.abandon();
    else await this.#client.close();
  }

  #open(): ShellClient {
    const { timeoutMs, readOnly } = this.#options;
    const tls = this.#tls;
    const client = this.#openClient(this.#servers, {
      sessionTimeoutMs: timeoutMs,
      readOnly,
      ...(tls === null ? {} : { tls }),
      ...this.#login.options,
    });
    this.#stopListening = client.onState((state, reason) => this.#onState(state, reason));
    return client;
  }

  #onState(state: SessionState, reason: string): void {
    const login = this.#login;
    const failure = state === 'AUTH_FAILED' ? login.failureLine(reason) : null;
    if (failure !== null && login.isOptional) {
      this.printer.errorLine(`${failure}. Connecting without SASL`);
      login.giveUp();
      this.#stopListening();
      this.#client = this.#open();
      return;
    }
    if (failure !== null) this.printer.errorLine(failure);
    const isConnected = state === 'CONNECTED' || state === 'CONNECTEDREADONLY';
    if (isConnected) login.onConnected();
    if (!this.#printsWatches) return;
    this.printer.sessionEvent(EVENT_STATES[state]);
    // ZooKeeper's shell logs in after this event, whereas this client logs in before it.
    if (isConnected && login.isActive) this.printer.sessionEvent('SaslAuthenticated');
  }

  /** Explains a connection loss that was caused by a failed login; null for other errors. */
  #loginLine(error: unknown): string | null {
    if (!isZooKeeperError(error) || error.code !== 'CONNECTIONLOSS') return null;
    return this.#login.failureLine(this.#client.lastFailure);
  }

  async #execute(words: readonly string[]): Promise<void> {
    const [word = '', ...tokens] = words;
    // ZooKeeper 3.10 accepts both `exit` and `quit`. The usage text follows 3.9.
    const name = word === 'exit' ? 'quit' : word;
    const command = COMMANDS.get(name);
    if (command !== undefined) {
      // The client may yet be replaced by one without a login.
      if (this.#login.isOptional) await this.reached();
      this.#wantConnection();
      const onEphemeral = () => {
        this.#hasEphemeral = true;
      };
      const { syntax, optionTable = '', options = '', longOptions, wordsMin = 0 } = command;
      const usage = () => new ShellFailure(`${name} ${syntax}${optionTable}`);
      const args = parseArguments(tokens, options, longOptions);
      if (args.words.length < wordsMin) throw usage();
      const { printer } = this;
      const context = { client: this.#client, printer, watch: this.#watch, onEphemeral, usage };
      await command.run(context, args);
    } else if (Object.hasOwn(SHELL_COMMANDS, name)) await this.#executeOwn(name, tokens);
    else {
      this.printer.errorLine(usageText());
      const reason = `Command not found: Command not found ${name}`;
      throw new ShellFailure(reason, EXIT_UNKNOWN_COMMAND);
    }
  }

  async #executeOwn(name: string, tokens: readonly string[]): Promise<void> {
    switch (name) {
      case 'close':
        this.#wantConnection();
        return this.#close();
      case 'connect':
        return this.#connect(tokens[0]);
      case 'history':
        return this.#printHistory();
      case 'printwatches':
        return this.#setPrintwatches(tokens[0]);
      case 'quit':
        this.hasQuit = true;
        return this.#close();
      case 'redo':
        return this.#redo(tokens[0]);
      default:
        return this.#printVersion(tokens);
    }
  }

  /** @throws ShellFailure */
  #wantConnection(): void {
    const { state } = this.#client;
    if (state === 'CLOSED' || state === 'EXPIRED' || state === 'AUTH_FAILED') {
      this.printer.line('Not connected');
      throw new ShellFailure('');
    }
  }

  async #close(): Promise<void> {
    this.#hasEphemeral = false;
    await this.#client.close();
  }

  async #connect(servers: string | undefined): Promise<void> {
    await this.#close();
    this.#stopListening();
    this.#servers = servers ?? this.#servers;
    this.#client = this.#open();
    // The events, not this command, report whether the connection succeeded.
    await this.reached();
  }

  #setPrintwatches(word: string | undefined): void {
    if (word === undefined)
      this.printer.line(`printwatches is ${this.#printsWatches ? 'on' : 'off'}`);
    else this.#printsWatches = word === 'on';
  }

  #printHistory(): void {
    for (const [index, line] of this.#history.entries()) {
      if (index >= this.#history.length - HISTORY_SHOWN) this.printer.line(`${index} - ${line}`);
    }
  }

  async #redo(word: string | undefined): Promise<void> {
    if (word === undefined) return;
    const last = this.#history.length - 1;
    const index = indexOf(word);
    const line = index < last ? this.#history[index] : undefined;
    if (line === undefined) throw new ShellFailure('Command index out of range');
    const words = splitLine(line);
    if (words[0] === 'redo') throw new ShellFailure('No redoing redos');
    // Record the repeated command in the history instead of `redo`.
    this.#history[last] = line;
    await this.#execute(words);
  }

  #printVersion(tokens: readonly string[]): void {
    this.#wantConnection();
    if (tokens.length > 0) throw new ShellFailure('version ');
    this.printer.line(`ZooKeeper CLI version: ${versionText()}`);
  }
}

/** Decimal, `0x` hexadecimal or `0` octal; -1 for anything else. */
function indexOf(word: string): number {
  if (/^0x[0-9a-f]+$/i.test(word)) return Number.parseInt(word.slice(2), 16);
  if (/^0[0-7]+$/.test(word)) return Number.parseInt(word, 8);
  return /^\d+$/.test(word) ? Number(word) : -1;
}
