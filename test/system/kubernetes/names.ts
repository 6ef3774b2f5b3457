/**
 * The cluster's DNS server: `names.js LAB` answers queries over UDP on the bridge, as CoreDNS
 * would. A service resolves to its cluster address, or is an alias of its external name. A headless
 * service resolves to its published pods (by default, the ready ones), each of which also has a
 * name. No other names exist. Services and endpoints are polled, not watched.
 */

import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { Agent, get } from 'node:https';
import { join } from 'node:path';
import process from 'node:process';
import { answer, type Names } from '../../integration/process/dns-answer.ts';

const ADDRESS = '10.244.0.1';
const API = `https://${ADDRESS}:16443/api/v1`;
const DOMAIN = 'svc.cluster.local';
const EVERY_MS = 200;

interface Meta {
  readonly name: string;
  readonly namespace: string;
}

interface Service {
  readonly metadata: Meta;
  readonly spec: { readonly clusterIP?: string; readonly externalName?: string };
}

interface Endpoints {
  readonly metadata: Meta;
  readonly subsets?: readonly {
    readonly addresses?: readonly { readonly ip: string; readonly hostname?: string }[];
  }[];
}

const [, , lab = ''] = process.argv;
const key = (name: string): Buffer => readFileSync(join(lab, 'keys', name));
const agent = new Agent({
  ca: key('ca.crt'),
  cert: key('admin.crt'),
  key: key('admin.key'),
  keepAlive: true,
});

function list<T>(kind: string): Promise<readonly T[]> {
  return new Promise((resolve, reject) => {
    get(`${API}/${kind}`, { agent }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => {
        text += chunk;
      });
      response.on('end', () => resolve((JSON.parse(text) as { items?: T[] }).items ?? []));
      response.on('error', reject);
    }).on('error', reject);
  });
}

async function read(): Promise<Names> {
  const [services, endpoints] = await Promise.all([
    list<Service>('services'),
    list<Endpoints>('endpoints'),
  ]);
  const names: Names = new Map();
  const add = (name: string, address: string): void => {
    names.set(name, [...(names.get(name) ?? []), address]);
  };
  const full = ({ name, namespace }: Meta): string => `${name}.${namespace}.${DOMAIN}`;
  const headless = new Set<string>();
  for (const { metadata, spec } of services) {
    if (spec.externalName !== undefined) add(full(metadata), spec.externalName);
    else if (spec.clusterIP === 'None') headless.add(full(metadata));
    else if (spec.clusterIP !== undefined) add(full(metadata), spec.clusterIP);
  }
  for (const { metadata, subsets = [] } of endpoints) {
    const service = full(metadata);
    if (!headless.has(service)) continue;
    for (const { ip, hostname } of subsets.flatMap(({ addresses = [] }) => addresses)) {
      add(service, ip);
      if (hostname !== undefined) add(`${hostname}.${service}`, ip);
    }
  }
  return names;
}

let names: Names = new Map();

async function follow(): Promise<void> {
  try {
    names = await read();
  } catch (error) {
    // Keep the known names while the control plane is briefly unavailable.
    console.error(`Cannot read services and endpoints: ${String(error)}`);
  }
  setTimeout(follow, EVERY_MS);
}

const socket = createSocket('udp4', (message, { address, port }) => {
  socket.send(answer(message, names), port, address);
});
socket.bind(53, ADDRESS);
await follow();
