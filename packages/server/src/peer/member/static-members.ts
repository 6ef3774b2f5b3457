/**
 * Remembers which members run with reconfiguration disabled. Their member list has version 0, so as
 * leaders they refuse any learner whose list has a higher version. A learner has a higher version
 * if it once ran with reconfiguration, for example before a rollback to Bitnami's chart.
 */

import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import { parseEnsembleText } from '../../zab/ensemble-text.ts';

export class StaticMembers {
  /** By sid, the configuration in a member's last vote. */
  readonly #texts = new Map<number, string | null>();

  onVote(sid: number, configText: string | null): void {
    this.#texts.set(sid, configText);
  }

  /** The version to report to a leader. With the same voters, the quorums are the same too. */
  versionFor(leaderSid: number, own: EnsembleConfig): number {
    const text = own.version === 0 ? null : (this.#texts.get(leaderSid) ?? null);
    const config = text === null ? null : parseEnsembleText(text).config;
    return config?.version === 0 && quorumsOf(config) === quorumsOf(own) ? 0 : own.version;
  }
}

function quorumsOf({ members, groups, weights }: EnsembleConfig): string {
  return JSON.stringify([members.map(({ sid, role }) => [sid, role]), [...groups], [...weights]]);
}
