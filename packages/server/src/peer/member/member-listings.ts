/**
 * Works out where the members serve clients, for the rosters of proxies (ADR 66). A server line may
 * lack a client port, and DNS may be out of date, so this includes guesses. A proxy uses an address
 * only after the member there has identified itself.
 */

import { isEveryHost, isSameHost } from '@zabra/protocol';
import type { ElectionMesh } from '../../zab/election/election-mesh.ts';
import type { Member } from '../../zab/ensemble-config.ts';
import { type Listing, MemberRole } from '../api/roster.ts';
import type { RosterSource } from '../clients/roster-feed.ts';
import type { MemberContext } from './member-context.ts';

export class MemberListings implements RosterSource {
  readonly #parts: MemberContext;
  readonly #mesh: ElectionMesh;

  constructor(parts: MemberContext, mesh: ElectionMesh) {
    this.#parts = parts;
    this.#mesh = mesh;
  }

  get role(): number {
    const { isListed, isObserver } = this.#parts.membership;
    if (!isListed) return MemberRole.UNLISTED;
    return isObserver ? MemberRole.OBSERVER : MemberRole.VOTER;
  }

  get memberCount(): number {
    return this.#parts.membership.committed.members.length;
  }

  listings(isSecure: boolean): Listing[] {
    return this.#parts.membership.committed.members.map((one) => this.#listingOf(one, isSecure));
  }

  #listingOf(member: Member, isSecure: boolean): Listing {
    const ownSecure = isSecure ? this.#parts.server.config.secureClientAddress : null;
    const listed = ownSecure === null ? member.client : member.secureClient;
    const { port } = listed ?? ownSecure ?? this.#parts.clients.listener.address;
    const quorumHost = member.addresses[0]?.host ?? '';
    const host = [listed, member.client].find((one) => one && !isEveryHost(one.host))?.host;
    // Clients that have a network of their own do not use the address of the member's link.
    const isShared = host === undefined || isSameHost(host, quorumHost);
    const address = isShared ? (this.#mesh.hostOf(member.sid) ?? '') : '';
    const name = host ?? (isEveryHost(quorumHost) ? address : quorumHost);
    const role = member.role === 'observer' ? MemberRole.OBSERVER : MemberRole.VOTER;
    return { sid: member.sid, role, host: name, port, address };
  }
}
