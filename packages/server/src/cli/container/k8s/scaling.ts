/**
 * `zabra k8s scale`: reconfigures the ensemble so that its voters are the pods of a StatefulSet
 * (ADR 38). The Helm chart's hooks run the command before and after the StatefulSet changes. Each
 * attempt starts from the committed configuration, so the command can be interrupted and repeated.
 */

import type { EnsembleView } from '../../../remote/ensemble-view.ts';
import type { EnsembleConfig } from '../../../zab/ensemble-config.ts';
import { parseEnsembleText } from '../../../zab/ensemble-text.ts';
import { leavingMembers } from './leave-plan.ts';
import { type ChangeOptions, join, removeSurplus } from './membership-change.ts';
import { type SetPlan, voterLine } from './pod-config.ts';

export interface ScaleOptions extends Omit<ChangeOptions, 'dryRun'>, SetPlan {
  readonly set: string;
  readonly replicas: number;
  readonly shrinkOnly?: boolean;
  /** Only with `shrinkOnly`. */
  readonly dryRun?: boolean;
  /** The size of the set before the change; 0 if it is unknown. */
  readonly formerReplicas: number;
}

type View = Pick<EnsembleView, 'config' | 'states' | 'reconfigure' | 'close'>;

export interface Cluster {
  open(): Promise<View>;
  /** Looks up a pod in DNS. A headless service publishes each pod that has an address. */
  resolves(host: string): Promise<boolean>;
}

/** How many ordinals beyond the new size are checked for surplus pods. */
const SURPLUS_MAX = 16;

export function hostOfPod(
  { set, domain, firstOrdinal }: Pick<ScaleOptions, 'set' | 'domain' | 'firstOrdinal'>,
  index: number,
): string {
  return `${set}-${firstOrdinal + index}.${domain}`;
}

/** Retries until the deadline, because pods may restart and get their passwords meanwhile. */
export async function scale(cluster: Cluster, options: ScaleOptions): Promise<void> {
  const { deadline, replicas, print } = options;
  if (replicas === 0)
    throw new Error('Cannot scale to 0 voters. To stop all pods, scale the StatefulSet directly');
  for (;;) {
    try {
      print(await attempt(cluster, options));
      return;
    } catch (error) {
      deadline.signal.throwIfAborted();
      await deadline.pause(`the members to change. ${(error as Error).message}`);
    }
  }
}

/** Resolves with the outcome, as a sentence. */
async function attempt(cluster: Cluster, options: ScaleOptions): Promise<string> {
  const { replicas, shrinkOnly = false } = options;
  if (shrinkOnly && options.formerReplicas <= replicas) {
    // This needs no quorum, so it does not block an upgrade that repairs the ensemble. DNS only
    // finds pods that were added by hand: a pending pod has no name, but may have a vote.
    const hosts = Array.from({ length: SURPLUS_MAX }, (_, n) => hostOfPod(options, replicas + n));
    const found = await Promise.all(hosts.map((host) => cluster.resolves(host)));
    if (!found.includes(true)) return 'No running pod will be removed';
  }
  const view = await cluster.open().catch((cause: Error) => {
    const remedy =
      'If outdated pods cannot start, remove them with kubectl delete pod. ' +
      'For other causes, see "Troubleshooting" in docs/guides/kubernetes.md';
    throw new Error(`${cause.message}. ${remedy}`, { cause });
  });
  try {
    const change = { ...options, firstId: 1, dryRun: options.dryRun === true };
    if (leavingMembers(await view.config(), change).length > 0) await removeSurplus(view, change);
    if (!shrinkOnly) {
      await addMissing(view, options);
      await refuseSplit(view, options);
    }
    const voters = (await view.config()).members.filter(({ role }) => role === 'participant');
    return `The voters are servers ${voters.map(({ sid }) => sid).join(', ')}`;
  } finally {
    await view.close();
  }
}

/** Adds voters only once all new pods are following: stopping at an even count gains nothing. */
async function addMissing(view: View, options: ScaleOptions): Promise<void> {
  const { set, replicas, firstOrdinal } = options;
  const { members } = await view.config();
  const lines = Array.from({ length: replicas }, (_, index) => index)
    .filter((index) => members.every(({ sid }) => sid !== firstOrdinal + index + 1))
    .map((index) => voterLine(options, set, index));
  if (lines.length === 0) return;
  for (const [sid, { mode, reason }] of await view.states(configOf(lines))) {
    if (mode === 'follower') continue;
    throw new Error(`Server ${sid} is not a follower yet: ${reason || `its mode is ${mode}`}`);
  }
  for (const line of lines) await join(view, { ...options, dryRun: false, line });
}

/** Detects a listed pod that leads a separate ensemble, which the configuration does not show. */
async function refuseSplit(view: View, options: ScaleOptions): Promise<void> {
  const { set, replicas } = options;
  const lines = Array.from({ length: replicas }, (_, index) => voterLine(options, set, index));
  const states = [...(await view.states(configOf(lines)))];
  const leaders = states.filter(([, { mode }]) => mode === 'leader' || mode === 'standalone');
  if (leaders.length > 1) {
    const sids = leaders.map(([sid]) => sid).join(' and ');
    const remedy = 'Decide which ensemble has the correct data, and stop the other';
    throw new Error(`Servers ${sids} lead separate ensembles. ${remedy}`);
  }
  // New pods may have old volumes. A pod that is restarting may then be the other leader.
  const isGrowing = options.formerReplicas > 0 && options.formerReplicas < replicas;
  const [sid, state] = states.find(([, { mode }]) => mode === null) ?? [];
  if (isGrowing && state !== undefined) {
    throw new Error(`Server ${sid} is not serving: ${state.reason}`);
  }
}

function configOf(lines: readonly string[]): EnsembleConfig {
  const { config, error } = parseEnsembleText(lines.join('\n'));
  if (config === null) throw new Error(`Cannot build the new server lines: ${error}`);
  return config;
}
