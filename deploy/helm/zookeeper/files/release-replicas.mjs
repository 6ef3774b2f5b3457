/** Removes the field managers of "kubectl scale" from the StatefulSet at the given API path. */

import { readFileSync } from 'node:fs';

const token = readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token', 'utf8');
const url = `https://kubernetes.default.svc${process.argv[1]}`;

async function request(method, body) {
  const type = 'application/merge-patch+json';
  const headers = { authorization: `Bearer ${token}`, 'content-type': type };
  const answer = await fetch(url, { method, headers, body: JSON.stringify(body) });
  if (!answer.ok) throw new Error(`Cannot ${method} ${url}: ${await answer.text()}`);
  return await answer.json();
}

const { metadata } = await request('GET');
const managedFields = metadata.managedFields.filter(({ subresource }) => subresource !== 'scale');
await request('PATCH', { metadata: { resourceVersion: metadata.resourceVersion, managedFields } });
