/**
 * Implements the four-letter words that transfer leadership: `ydld` yields leadership, and `rqld`
 * requests it. The words and their responses come from ClickHouse Keeper. Apache ZooKeeper has no
 * equivalent. These words change the server's state, so `4lw.commands.whitelist` must list them by
 * name. A `*` does not enable them.
 */

export interface LeadershipView {
  /** Gives up leadership. Also returns true if this server is not the leader. */
  yieldLead(): boolean;
  /** Requests leadership. Also returns true if this server is already the leader. */
  requestLead(): boolean;
}

type Word = (view: LeadershipView) => string;

export const LEADERSHIP_WORDS: Readonly<Record<string, Word>> = {
  rqld: (view) =>
    view.requestLead()
      ? 'Sent leadership request to leader.'
      : 'Failed to send leadership request to leader.',
  ydld: (view) =>
    view.yieldLead()
      ? 'Sent yield leadership request to leader.'
      : 'Failed to send yield leadership request to leader.',
};
