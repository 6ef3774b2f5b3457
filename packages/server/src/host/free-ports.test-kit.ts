/** Free loopback ports for servers under test, reserved until the process exits. */

import { reservePorts } from '../testing/reserved-ports.ts';

export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) ports.push(await freePort());
  return ports;
}

export function freePort(): Promise<number> {
  return freePortsInARow(1);
}

/** Returns the first of `count` consecutive free ports, for harnesses that take a base port. */
export async function freePortsInARow(count: number): Promise<number> {
  return (await reservePorts(count)).first;
}
