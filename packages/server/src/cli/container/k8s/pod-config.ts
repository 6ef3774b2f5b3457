/**
 * Builds the zoo.cfg of a Kubernetes pod from the settings that all pods share and the member list.
 * This file performs no I/O.
 *
 * The initial member list is derived from the name of the StatefulSet. After a reconfiguration, the
 * list is stored in a file on the pod's volume, and that file takes precedence. Changing the number
 * of pods therefore does not by itself change the voters.
 */

import { ConfigError, EXIT_INVALID_CONFIG } from '../../../config/config-error.ts';
import { isDynamicKey } from '../../../config/config-values.ts';
import { propertyLine, readProperties, withoutKeys } from '../../../config/properties-file.ts';
import { serverLine } from '../../../host/server-files.ts';
import { ownHostName, parsePodName } from '../pod/pod-identity.ts';

export interface PodPlan {
  /** Host name up to the first dot, `zk-0`. */
  readonly name: string;
  /** The rest of the host name; empty if it has no domain. */
  readonly domain: string;
  /** The StatefulSet of the initial members, such as `zk`; empty for this pod's set. */
  readonly memberSet: string;
  /** How many members the ensemble begins with. */
  readonly memberCount: number;
  /** `.spec.ordinals.start` of the initial members' StatefulSet. */
  readonly firstOrdinal: number;
  /** The server ID of ordinal 0 in this pod's StatefulSet. */
  readonly firstId: number;
  readonly role: 'participant' | 'observer';
  /** 0: there is no plain client port. */
  readonly clientPort: number;
  readonly quorumPort: number;
  readonly electionPort: number;
}

/** Options of commands that must know which pod this is. */
export interface PodFlags extends Omit<PodPlan, 'name' | 'domain' | 'memberCount'> {
  readonly host?: string;
  readonly domain?: string;
  readonly members: number;
}

/** A server ID is one byte of a session ID, and 255 marks TTL znodes. */
const ID_MAX = 254;
/** Records the path of the latest dynamic configuration if that does not list this pod. */
export const FORMER_KEY = 'zabra.formerConfigFile';

/** Missing values come from the host name. Throws a ConfigError if it is not a pod's name. */
export function planOf({ host, domain, members, ...flags }: PodFlags): PodPlan {
  const own = host === undefined || domain === undefined ? ownHostName() : null;
  const plan = {
    ...flags,
    name: host ?? own?.short ?? '',
    domain: domain ?? own?.domain ?? '',
    memberCount: members,
  };
  podIdentity(plan);
  return plan;
}

/** Throws a ConfigError for a name that is not that of a pod of a StatefulSet. */
export function podIdentity({ name, firstId }: PodPlan): {
  readonly set: string;
  readonly ordinal: number;
  readonly id: number;
} {
  const { set, ordinal } = parsePodName(name, ID_MAX - firstId, EXIT_INVALID_CONFIG);
  return { set, ordinal, id: firstId + ordinal };
}

/**
 * Builds the complete zoo.cfg. `base` is the operator's part. `listed` is the latest dynamic
 * configuration file on this volume, or null.
 */
export function podZooCfg(
  base: string,
  plan: PodPlan,
  listed: { readonly file: string; readonly text: string } | null,
): string {
  const { id } = podIdentity(plan);
  const rest = withoutKeys(base, (key) => {
    if (!/^(?:server\.|dynamicConfigFile$|clientPort$)/.test(key)) return false;
    throw new ConfigError(
      `Cannot use "${key}" in the pods' shared zoo.cfg: set members and the client port with ` +
        'options of "zabra k8s start"',
    );
  });
  const head = rest === '' || rest.endsWith('\n') ? rest : `${rest}\n`;
  const members = listed === null ? firstMembers(plan) : membersIn(listed);
  const own = members.find((line) => line.startsWith(`server.${id}=`));
  // The member list may still contain plain ports from when the members joined.
  const lines = plan.clientPort === 0 ? ['zabra.secureOnly=true'] : [];
  if (listed !== null && own !== undefined) {
    if (plan.clientPort !== 0 && !own.includes(';')) lines.push(`clientPort=${plan.clientPort}`);
    lines.push(propertyLine('dynamicConfigFile', listed.file));
  } else {
    if (listed !== null) lines.push(propertyLine(FORMER_KEY, listed.file));
    // An unlisted server follows without voting until a reconfiguration adds it.
    lines.push(...members, ...(own === undefined ? [ownLine(plan)] : []));
  }
  return `${head}${lines.join('\n')}\n`;
}

/** This pod's server line, for a reconfiguration. */
export function ownLine(plan: PodPlan): string {
  return lineOf(plan, podIdentity(plan).id, plan.name, plan.role);
}

function firstMembers(plan: PodPlan): string[] {
  if (plan.memberCount === 0) {
    throw new ConfigError(
      'Cannot start: this pod has no member list, and the ensemble is stopped (replicaCount=0). ' +
        'Scale up with "helm upgrade --set replicaCount=N", not "kubectl scale"',
    );
  }
  const set = plan.memberSet === '' ? podIdentity(plan).set : plan.memberSet;
  return Array.from({ length: plan.memberCount }, (_, index) => voterLine(plan, set, index));
}

export type SetPlan = Pick<
  PodPlan,
  'domain' | 'firstOrdinal' | 'clientPort' | 'quorumPort' | 'electionPort'
>;

/** The server line of a pod in `set`. `index` counts from the set's first ordinal. */
export function voterLine(plan: SetPlan, set: string, index: number): string {
  const ordinal = plan.firstOrdinal + index;
  return lineOf(plan, ordinal + 1, `${set}-${ordinal}`, 'participant');
}

function lineOf(plan: SetPlan, id: number, name: string, role: string): string {
  const { domain, clientPort, quorumPort, electionPort } = plan;
  const host = domain === '' ? name : `${name}.${domain}`;
  const clients = clientPort === 0 ? {} : { clientPort };
  return serverLine(id, { host, quorumPort, electionPort, role, ...clients });
}

/** Without a member list, this server would form its own ensemble with the old ensemble's data. */
function membersIn({ file, text }: { readonly file: string; readonly text: string }): string[] {
  const members = readProperties(text).filter(({ key }) => isDynamicKey(key));
  if (members.some(({ key }) => key.startsWith('server.'))) {
    return members.map(({ key, value }) => propertyLine(key, value));
  }
  throw new ConfigError(
    `Cannot determine the members: "${file}", the latest dynamic configuration, has no server ` +
      'line. Copy this file from another member',
  );
}
