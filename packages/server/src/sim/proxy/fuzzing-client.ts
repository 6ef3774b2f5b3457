/**
 * Simulates a client that claims to be a proxy, and sends random control frames and damaged states.
 * That must harm no member and no other client.
 */

import { JuteWriter, writeConnectRequest } from '@zabra/protocol';
import { Control, ProxyVersion, writeControl } from '../../peer/api/proxy-frames.ts';
import { CLIENT_PORT, hostOf } from '../world/member-config.ts';
import { IGNORING_OWNER, type SimWorld } from '../world/sim-net.ts';
import { PROXY_HOST } from './proxy-test-client.ts';

const FRAME_COUNT_MAX = 12;
const LIFE_US = 500_000;

export function startFuzzingClient(
  { net, prng, clock }: SimWorld,
  sid: number,
  state: Uint8Array,
): void {
  const endpoint = net.dial(PROXY_HOST, hostOf(sid), CLIENT_PORT, IGNORING_OWNER);
  const w = new JuteWriter();
  w.int(0);
  const protocolVersion = prng.pick(Object.values(ProxyVersion));
  const noSession = { sessionHi: 0, sessionLo: 0, password: null, readOnly: false };
  writeConnectRequest(w, { protocolVersion, lastZxidSeen: 0, timeoutMs: 40_000, ...noSession });
  w.patchInt(0, w.position - 4);
  endpoint.send(w.toBytes());
  for (let count = prng.below(FRAME_COUNT_MAX); count > 0; count--) {
    const payload = state.slice(0, prng.pick([state.length, prng.below(state.length + 1)]));
    for (let flips = prng.below(3); flips > 0; flips--) {
      payload[prng.below(payload.length + 1)] = prng.pick([0, 0x7f, 0xff, prng.below(256)]);
    }
    const kind = prng.pick([Control.STATE, Control.END, Control.EXPORT, prng.below(16)]);
    w.reset();
    writeControl(w, kind, prng.below(3), payload);
    if (prng.chance(1, 20)) w.patchInt(0, prng.below(16) - 2);
    const bytes = w.toBytes();
    clock.after(1 + prng.below(LIFE_US - 1), () => endpoint.send(bytes));
  }
  clock.after(LIFE_US, () => endpoint.end());
}
