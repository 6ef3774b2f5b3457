/**
 * Prepares the claims for a restore, in a chart that was rendered without cluster access. Fails if
 * another pod's claim exists. Arguments: the API path of the claims, the name of the StatefulSet,
 * the claim to restore into, and optionally that claim as JSON, to create it if it is missing.
 */

import { readFileSync } from 'node:fs';

const [, path, set, own, claim] = process.argv;
const token = readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token', 'utf8');
const url = `https://kubernetes.default.svc${path}`;

function fail(message) {
  console.error(message);
  process.exit(1);
}

async function request(method, body) {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const answer = await fetch(url, { method, headers, body });
  if (!answer.ok) fail(`Cannot ${method} ${url}: ${await answer.text()}`);
  return await answer.json();
}

const names = (await request('GET')).items.map(({ metadata }) => metadata.name);
const ofPods = new RegExp(`^data(-log)?-${set}-[0-9]+$`);
const others = names.filter((name) => name !== own && ofPods.test(name));
if (others.length > 0) {
  fail(
    `Cannot restore while these claims exist: ${others.join(', ')}. They may have newer data. ` +
      'Recover from one, or delete them. Then delete the jobs of the restore and apply the ' +
      'chart again; see docs/guides/gitops.md',
  );
}
if (claim !== undefined && !names.includes(own)) await request('POST', claim);
