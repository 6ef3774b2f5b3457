/**
 * Admits only the hosts of the member list to the member ports, where the members share no secret
 * (`zabra.listedMembersOnly`, ADR 61). An address is admitted if a listed name resolves to it.
 *
 * A pod gets its name only once it is ready, which is also when a rolling update stops the next
 * pod. So that it can rejoin earlier, members learn each other's keys while their names resolve,
 * and admit a new address that presents a card with one of those keys.
 */

import net from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { type HostPort, javaHost } from '@zabra/protocol';
import {
  type CardReply,
  isCard,
  keyOfCard,
  type MemberCard,
  readCardReply,
} from './member-card.ts';
import { NameResolver } from './name-resolver.ts';
import type { Preface } from './net.ts';

/** Longer than a pod needs to restart and to appear in DNS. */
const GRACE_MS = 120_000;
const RETRY_MS = 1000;
/** Such a member logs an error for each card. */
const OPEN_MEMBER_RETRY_MS = 10_000;
const SILENCE_MS_MAX = 5000;
/** A connection may arrive just before its member's card or name. */
const LOOKS_MAX = 8;
const LOOK_MS = 250;
const REFUSALS_MAX = 256;
/** Loopback, where only this pod and its sidecars are. */
const LOCAL = /^(?:127\.|(?:0:){7}1$)/;

export interface ListedMembersOptions {
  readonly card: MemberCard;
  /** The election addresses of the members, including this one. */
  readonly members: () => readonly (HostPort & { readonly isOwn: boolean })[];
  readonly warn: (message: string) => void;
}

export class ListedMembers {
  readonly #options: ListedMembersOptions;
  readonly #resolver = new NameResolver();
  /** The members' public keys, by host name. */
  readonly #keys = new Map<string, string>();
  /** When an address last presented a known card. */
  readonly #cardsMs = new Map<string, number>();
  /** When a member last showed that it admits everyone, by host name. */
  readonly #openMs = new Map<string, number>();
  readonly #refused = new Set<string>();

  constructor(options: ListedMembersOptions) {
    this.#options = options;
  }

  /** Sends this member's card to each other member, until that one knows its key. */
  introduce(): void {
    for (const member of this.#options.members()) {
      if (!member.isOwn) void this.#introduceTo(member);
    }
  }

  readonly preface: Preface = (kind, direction, socket, onReady, address) => {
    const pass = (): void => onReady(socket, null);
    if (direction !== 'accepted') return pass();
    if (kind !== 'election') return void this.#check(socket, address, pass);
    const timer = setTimeout(() => socket.destroy(), SILENCE_MS_MAX).unref();
    socket.once('data', (chunk: Buffer) => {
      if (isCard(chunk)) return void this.#answer(socket, chunk, address);
      clearTimeout(timer);
      socket.pause().unshift(chunk);
      void this.#check(socket, address, pass);
    });
  };

  async #check(socket: net.Socket, address: string, pass: () => void): Promise<void> {
    for (let looks = 0; looks < LOOKS_MAX && !socket.destroyed; looks++) {
      if (this.#admitsUnlisted(address) || (await this.#hostAt(address)) !== null) {
        if (!socket.destroyed) pass();
        return;
      }
      await pause(LOOK_MS, undefined, { ref: false });
    }
    socket.destroy();
    if (this.#refused.has(address)) return;
    if (this.#refused.size >= REFUSALS_MAX) this.#refused.clear();
    this.#refused.add(address);
    this.#options.warn(
      `Refused ${address} at a member port: no name in the member list resolves to it. A new pod ` +
        'joins once it is in DNS. To admit every host, set zabra.listedMembersOnly=false',
    );
  }

  /** Refusing protects nothing while a member is open, and would stall the update of that one. */
  #admitsUnlisted(address: string): boolean {
    const isRecent = (atMs = -Infinity): boolean => performance.now() - atMs < GRACE_MS;
    if (LOCAL.test(address) || isRecent(this.#cardsMs.get(address))) return true;
    return [...this.#openMs.values()].some(isRecent);
  }

  /** The listed name that resolves to the address. A slow lookup delays no other. */
  #hostAt(address: string): Promise<string | null> {
    const matches = this.#options.members().map(async ({ host }) => {
      if ((await this.#resolver.resolve(host)).map(javaHost).includes(address)) return host;
      throw new Error(`"${host}" is not ${address}`);
    });
    return Promise.any(matches).catch(() => null);
  }

  async #answer(socket: net.Socket, card: Buffer, address: string): Promise<void> {
    const key = keyOfCard(card, address);
    const isKnown = (): boolean => key !== null && [...this.#keys.values()].includes(key);
    const host = key === null || isKnown() ? null : await this.#hostAt(address);
    if (key !== null && host !== null) this.#keys.set(host, key);
    if (isKnown()) this.#cardsMs.set(address, performance.now());
    socket.end(this.#options.card.reply(isKnown()));
  }

  async #introduceTo({ host, port }: HostPort): Promise<void> {
    for (;;) {
      const send = () => this.#send(host, port).catch(() => null);
      const first = await send();
      // A member that is killed closes the connection too, but then accepts no second one.
      if (first === 'closed') await pause(LOOK_MS, undefined, { ref: false });
      const reply = first === 'closed' ? await send() : first;
      if (reply === 'closed') {
        if (!this.#openMs.has(host)) {
          this.#options.warn(`The member ports admit every host while those of "${host}" do`);
        }
        this.#openMs.set(host, performance.now());
      } else if (reply !== null) {
        this.#openMs.delete(host);
        this.#keys.set(host, reply.key);
        if (reply.isKnown) return;
      }
      await pause(reply === 'closed' ? OPEN_MEMBER_RETRY_MS : RETRY_MS, undefined, { ref: false });
    }
  }

  /** `closed`: the member does not read cards. Null if it does not answer. */
  async #send(name: string, port: number): Promise<CardReply | 'closed' | null> {
    const [host = name] = await this.#resolver.resolve(name);
    return await new Promise((resolve) => {
      const socket = net.connect({ host, port, timeout: SILENCE_MS_MAX }).unref();
      const finish = (reply: CardReply | 'closed' | null): void => {
        resolve(reply);
        socket.destroy();
      };
      socket.on('error', () => socket.destroy());
      socket.once('timeout', () => finish(null));
      socket.once('data', (bytes: Buffer) => finish(readCardReply(bytes)));
      socket.once('close', () => finish(socket.bytesWritten > 0 ? 'closed' : null));
      socket.once('connect', () => {
        socket.write(this.#options.card.from(javaHost(socket.localAddress ?? '')));
      });
    });
  }
}
