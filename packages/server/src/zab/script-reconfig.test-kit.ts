/**
 * Provides a fake `ReconfigHost` for reconfiguration tests. It treats any transaction whose text
 * begins with "server." as a proposed configuration. The test decides whether a new configuration
 * makes the server stop leading or following.
 */

import { utf8Decode, zxidToHex } from '@zabra/protocol';
import type { EnsembleConfig } from './ensemble-config.ts';
import { parseEnsembleText } from './ensemble-text.ts';
import type { ReconfigHost } from './reconfig-host.ts';

export class ScriptReconfig implements ReconfigHost {
  /** The reason with which the next change ends the role; null if the role continues. */
  end: string | null = null;
  /** The configuration that is proposed but not yet committed. */
  proposed: EnsembleConfig | null = null;
  readonly #committed: () => EnsembleConfig;
  readonly #calls: string[];

  constructor(committed: () => EnsembleConfig, calls: string[]) {
    this.#committed = committed;
    this.#calls = calls;
  }

  get lastSeen(): EnsembleConfig {
    return this.proposed ?? this.#committed();
  }

  configIn(buffer: Uint8Array, start: number, end: number): EnsembleConfig | null {
    const text = utf8Decode(buffer, start, end);
    return text.startsWith('server.') ? parseEnsembleText(text).config : null;
  }

  onProposed(config: EnsembleConfig): void {
    this.proposed = config;
    this.#calls.push(`proposed ${config.members.map(({ sid }) => sid)}`);
  }

  onCommitted(zxid: number, leaderSid: number): string | null {
    this.#calls.push(`activate ${zxidToHex(zxid)} ${leaderSid}`);
    return this.end;
  }

  onEpoch(): void {}

  onEstablished(): string | null {
    return this.end;
  }

  onNewLeader(text: string): void {
    this.#calls.push(`ensemble ${text}`);
  }

  onUpToDate(): string | null {
    return this.end;
  }
}
