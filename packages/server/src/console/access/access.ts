/**
 * Access reads znodes on behalf of a web console user, and enforces that user's permissions
 * (ADR 41). The servers' ACL checks are not enough: the connection comes from the console, so the
 * servers also grant whatever the console's IP address and certificate permit. This class therefore
 * checks each ACL again, against only the user's identities.
 */

import { createHmac, randomBytes } from 'node:crypto';
import { type Acl, type AclResult, Perms, type Stat, type ZooKeeperClient } from '@zabra/client';
import { IpProvider } from '../../ops/identity/ip-provider.ts';
import { hasCode } from '../../subtree/failure.ts';
import { forbidden, Refusal } from '../api/refusal.ts';
import type { SessionName } from '../api/shapes.ts';
import { type Grants, isGranted } from './grants.ts';

export type Lookup = AclResult | 'missing' | 'forbidden';

export interface Standing {
  readonly grants: Grants;
  /** The visitor may see session IDs. */
  readonly isAdmin: boolean;
  /** The name of a digest login, or null. */
  readonly digestUser: string | null;
  /** The session's identities, as reported by the server. */
  readonly identities: readonly { readonly authScheme: string; readonly user: string }[];
}

const READ_ATTEMPTS = 5;
const ALIAS_KEY = randomBytes(32);
const ALIAS_LENGTH = 10;
const IP = new IpProvider();
/** Only a visitor's login can add an identity of these schemes. */
const LOGIN_SCHEMES: readonly string[] = ['world', 'digest', 'sasl'];

/** A name for a session from which its ID cannot be computed. `id` is hexadecimal, with `0x`. */
export function aliasOf(id: string): string {
  return createHmac('sha256', ALIAS_KEY).update(id).digest('hex').slice(0, ALIAS_LENGTH);
}

export function hexOf(value: bigint): string {
  return `0x${BigInt.asUintN(64, value).toString(16)}`;
}

export class Access {
  readonly client: ZooKeeperClient;
  readonly grants: Grants;
  readonly #standing: Standing;

  constructor(client: ZooKeeperClient, standing: Standing) {
    this.client = client;
    this.grants = standing.grants;
    this.#standing = standing;
  }

  get isAdmin(): boolean {
    return this.#standing.isAdmin;
  }

  sessionName(id: string): SessionName {
    return { alias: aliasOf(id), id: this.isAdmin ? id : null };
  }

  /**
   * Evaluates an ACL that the server has returned to this session. If the password hashes are
   * hidden, relies on the server's check, unless the console's own identity could have passed it.
   */
  permits(acl: readonly Acl[], wanted: number): boolean {
    if (isGranted(this.grants, acl, wanted)) return true;
    const { digestUser } = this.#standing;
    const entries = acl.filter(({ perms }) => (perms & wanted) !== 0);
    return (
      digestUser !== null &&
      // If the visitor matched an entry with ADMIN, its hash would not be hidden.
      entries.some(
        ({ scheme, id, perms }) =>
          scheme === 'digest' && id === `${digestUser}:x` && (perms & Perms.ADMIN) === 0,
      ) &&
      // A hidden hash shows that READ, and not ADMIN, let the session see the ACL.
      acl.every(({ scheme, id }) => scheme !== 'digest' || id?.endsWith(':x') === true) &&
      !entries.some((entry) => this.#mayAdmitConsole(entry))
    );
  }

  /** Returns the ACL and the Stat if the visitor has one of the permissions in `wanted`. */
  async look(path: string, wanted: number = Perms.READ): Promise<Lookup> {
    try {
      const found = await this.client.getACL(path);
      return this.permits(found.acl, wanted) ? found : 'forbidden';
    } catch (error) {
      if (hasCode(error, 'NONODE')) return 'missing';
      if (hasCode(error, 'NOAUTH')) return 'forbidden';
      throw error;
    }
  }

  /** Like `look`, but throws a refusal that names the action. */
  async require(path: string, wanted: number = Perms.READ, action = 'read'): Promise<AclResult> {
    const found = await this.look(path, wanted);
    if (found === 'forbidden') throw forbidden(action, path);
    if (found !== 'missing') return found;
    throw new Refusal('missing', `Cannot ${action} "${path}": it does not exist`);
  }

  /** Runs a read, and confirms that it saw the ACL that was checked. */
  async read<Result extends { readonly stat: Stat }>(
    path: string,
    read: (stat: Stat) => Promise<Result>,
  ): Promise<Result & AclResult> {
    for (let attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
      const { acl, stat } = await this.require(path);
      const result = await read(stat);
      const isSame = result.stat.czxid === stat.czxid && result.stat.aversion === stat.aversion;
      if (isSame) return { ...result, acl };
    }
    throw new Refusal('conflict', `Cannot read "${path}": it keeps changing. Try again`);
  }

  #mayAdmitConsole({ scheme, id }: Acl): boolean {
    if (LOGIN_SCHEMES.includes(scheme)) return false;
    const own = this.#standing.identities.filter(({ authScheme }) => authScheme === scheme);
    if (scheme !== 'ip') return own.length > 0 || scheme !== 'x509';
    // An address that cannot be parsed, such as one with a zone, counts as a match.
    return own.some(({ user }) => !IP.isValid(user) || IP.matches(user, id ?? ''));
  }
}
