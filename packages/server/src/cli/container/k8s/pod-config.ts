/**
 * The zoo.cfg of a pod: what the operator has written for all pods, and who the members are. The
 * first list of members is counted from the name of the set. Whatever the ensemble has decided
 * since stands in a file on the volume, and wins: how many pods there are says nothing about who
 * votes. Texts in, texts out.
 */

import { ConfigError } from '../../../config/config-error.ts';
import { isDynamicKey } from '../../../config/config-values.ts';
import { propertyLine, readProperties, withoutKeys } from '../../../config/properties-file.ts';
import { serverLine } from '../../../host/server-files.ts';
import { ownHostName } from '../pod/pod-identity.ts';

export interface PodPlan {
  /** Host name up to the first dot, `zk-0`. */
  readonly name: string;
  /** What follows it; empty where names have none. */
  readonly domain: string;
  /** Set of the first members, `zk`; empty: the one of this pod. */
  readonly memberSet: string;
  /** How many members the ensemble begins with. */
  readonly memberCount: number;
  /** `.spec.ordinals.start` of their set. */
  readonly firstOrdinal: number;
  /** Id of ordinal 0 of this pod's set. */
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

/** Ids are a byte of session ids, and the highest marks TTL znodes. */
const ID_MAX = 254;
/** Keeps the ensemble's last list for a pod that is not in it. */
export const FORMER_KEY = 'zabra.formerConfigFile';

/** What is not told, the machine says. Throws a ConfigError for a host that is no pod. */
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
  const [, set = '', digits = ''] = /^(.+)-([0-9]{1,3})$/.exec(name) ?? [];
  const ordinal = Number(digits);
  const id = firstId + ordinal;
  if (set === '' || id > ID_MAX) {
    const wanted = `one that ends in an ordinal, up to "-${ID_MAX - firstId}"`;
    throw new ConfigError(
      `Cannot tell which server this is: its host is named "${name}", wanted ${wanted}`,
    );
  }
  return { set, ordinal, id };
}

/**
 * The whole zoo.cfg. `base` is the operator's part; `listed` is the file that the ensemble wrote
 * last on this volume, with its text, or null.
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
      `Cannot use "${key}" in the configuration of all pods: members and the client port are ` +
        'told to "zabra k8s start"',
    );
  });
  const head = rest === '' || rest.endsWith('\n') ? rest : `${rest}\n`;
  const members = listed === null ? firstMembers(plan) : membersIn(listed);
  const own = members.find((line) => line.startsWith(`server.${id}=`));
  // The list keeps the ports that members had when they joined.
  const lines = plan.clientPort === 0 ? ['zabra.secureOnly=true'] : [];
  if (listed !== null && own !== undefined) {
    if (plan.clientPort !== 0 && !own.includes(';')) lines.push(`clientPort=${plan.clientPort}`);
    lines.push(propertyLine('dynamicConfigFile', listed.file));
  } else {
    if (listed !== null) lines.push(propertyLine(FORMER_KEY, listed.file));
    // A server outside the list follows, and votes when a reconfiguration has let it in.
    lines.push(...members, ...(own === undefined ? [ownLine(plan)] : []));
  }
  return `${head}${lines.join('\n')}\n`;
}

/** This pod as a reconfiguration names it. */
export function ownLine(plan: PodPlan): string {
  return lineOf(plan, podIdentity(plan).id, plan.name, plan.role);
}

function firstMembers(plan: PodPlan): string[] {
  if (plan.memberCount === 0) {
    throw new ConfigError(
      'Cannot tell who the members are: this volume has no member list, and the ensemble is ' +
        'stopped. Start it with "helm upgrade --set replicaCount=N", not with "kubectl scale"',
    );
  }
  const set = plan.memberSet === '' ? podIdentity(plan).set : plan.memberSet;
  return Array.from({ length: plan.memberCount }, (_, index) => voterLine(plan, set, index));
}

export type SetPlan = Pick<
  PodPlan,
  'domain' | 'firstOrdinal' | 'clientPort' | 'quorumPort' | 'electionPort'
>;

/** The line of a pod of that set. `index` counts from its first ordinal. */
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

/** Without a list this server would be an ensemble of its own, with the data of the other one. */
function membersIn({ file, text }: { readonly file: string; readonly text: string }): string[] {
  const members = readProperties(text).filter(({ key }) => isDynamicKey(key));
  if (members.some(({ key }) => key.startsWith('server.'))) {
    return members.map(({ key, value }) => propertyLine(key, value));
  }
  throw new ConfigError(
    `Cannot tell who the members are: "${file}", which the ensemble wrote last, has no server ` +
      'line. Copy the file of another member',
  );
}
