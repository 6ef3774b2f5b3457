/** Runs the commands of a super user, which `api/commands.ts` defines. */

import { ErrorCode, type Id, int64FromHex, int64Hex, OpCode } from '@zabra/protocol';
import { CurrentRequest } from '../../ops/base/request.ts';
import { SUPER_SCHEME } from '../../ops/identity/auth.ts';
import { type CommandRefusal as Refusal, SuperCommand } from '../api/commands.ts';
import type { AuditLog } from './audit-log.ts';
import { NO_BODY } from './canned.ts';
import type { ClientConnection } from './client-connection.ts';
import type { RequestParts } from './request-parts.ts';

const NO_IDENTITIES: readonly Id[] = [];

export class SuperCommands {
  readonly #parts: RequestParts;
  readonly #audit: AuditLog;

  constructor(parts: RequestParts, audit: AuditLog) {
    this.#parts = parts;
    this.#audit = audit;
  }

  /** Returns the reply, or the code of a refusal. */
  run(connection: ClientConnection, text: string): string | Refusal {
    const [name, argument = ''] = text.split(' ', 2);
    const isSuper = connection.identities.some(({ scheme }) => scheme === SUPER_SCHEME);
    const id = int64FromHex(argument);
    if (name === SuperCommand.RELOAD || name === SuperCommand.PREVIEW_RELOAD) {
      return this.#reload(connection, isSuper, name === SuperCommand.PREVIEW_RELOAD);
    }
    if (id === null) return ErrorCode.BADARGUMENTS;
    if (name === SuperCommand.END_SESSION) return this.#end(connection, isSuper, id.hi, id.lo);
    if (name !== SuperCommand.FIND_SESSION) return ErrorCode.BADARGUMENTS;
    return isSuper ? String(this.#knows(id.hi, id.lo)) : ErrorCode.NOAUTH;
  }

  #reload(connection: ClientConnection, isSuper: boolean, isPreview: boolean): string | Refusal {
    const wasAudited = this.#audit.isOn;
    const report = isSuper ? this.#parts.server.ready.reload(isPreview) : null;
    // A reload that turns the audit log on or off is part of that log.
    if (!isPreview && (wasAudited || this.#audit.isOn)) {
      const outcome = report?.error === null ? 'success' : 'failure';
      this.#audit.onCommand(connection, { operation: 'reload' }, outcome);
    }
    return report === null ? ErrorCode.NOAUTH : JSON.stringify(report);
  }

  #end(connection: ClientConnection, isSuper: boolean, hi: number, lo: number): string | Refusal {
    const { server, service, locals, sessions } = this.#parts;
    const target = `0x${int64Hex(hi, lo)}`;
    const isKnown = isSuper && this.#knows(hi, lo);
    if (this.#audit.isOn && (isKnown || !isSuper)) {
      const outcome = isSuper ? 'invoked' : 'failure';
      this.#audit.onCommand(connection, { operation: 'endSession', target }, outcome);
    }
    if (!isKnown) return isSuper ? 'false' : ErrorCode.NOAUTH;
    server.log('info', 'ZooKeeperServer', `Ending session ${target} for ${connection.address}`);
    if (locals.close(hi, lo)) sessions.onClosed(hi, lo);
    else if (!service.isHeld) {
      // With the xid 0, every server takes it for an expiry, and not for a client's request.
      const { closeSession } = OpCode;
      const request = new CurrentRequest();
      service.order?.endSession(request.set(hi, lo, 0, closeSession, NO_BODY, 0, 0, NO_IDENTITIES));
    }
    return 'true';
  }

  #knows(hi: number, lo: number): boolean {
    const { server, locals } = this.#parts;
    return locals.has(hi, lo) || server.state.database.sessions.has(hi, lo);
  }
}
