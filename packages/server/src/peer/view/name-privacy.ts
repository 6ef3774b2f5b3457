/**
 * Decides whether a report may show znode names to a caller who has not logged in. Reports bypass
 * ACLs, so they show only names that such a caller could also list on the client port, unless the
 * operator has declared all names public with `zabra.publicZnodeNames`.
 */

import type { NodeStore } from '../../tree/node-store.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { PeerConfig } from '../api/peer-config.ts';

type Server = Pick<ServerContext, 'config' | 'state'>;

/** Whether a required login keeps all names from such a caller. */
export function loginHidesNames({ authentication, publicZnodeNames }: PeerConfig): boolean {
  return !publicZnodeNames && authentication.requiredSchemes.length > 0;
}

/** The children of the root, which are the keys of the `*_per_namespace` metrics. */
export function showsNamespaces({ config, state: { database } }: Server): boolean {
  if (config.publicZnodeNames) return true;
  const acl = database.aclOf(database.tree.nodes.root) ?? [];
  return !loginHidesNames(config) && database.permitsRead(acl, []);
}

/** Whether such a caller may list every existing ancestor of this path. */
export function showsPath({ config, state: { database } }: Server, path: string): boolean {
  if (config.publicZnodeNames) return true;
  const { nodes } = database.tree;
  for (let ref = nearestAncestor(nodes, path); ref !== 0; ref = nodes.parent(ref)) {
    if (!database.permitsRead(database.aclOf(ref) ?? [], [])) return false;
  }
  return !loginHidesNames(config);
}

/**
 * Tries the parent first, then a binary search, because each lookup hashes its whole path. The root
 * has no ancestor: 0.
 */
function nearestAncestor(nodes: NodeStore, path: string): number {
  if (path === '/') return 0;
  let nearest = nodes.root;
  let high = path.lastIndexOf('/');
  for (let low = 1, middle = high; low <= high; middle = (low + high) >> 1) {
    const end = path.indexOf('/', middle);
    const ref = nodes.find(path.slice(0, end));
    if (ref === 0) high = middle - 1;
    else [nearest, low] = [ref, end + 1];
  }
  return nearest;
}

/**
 * Returns `showsPath` for a long report. While no ACL hides anything, it looks up no path, which
 * saves a third of the time of `wchc`.
 */
export function pathFilter(server: Server): (path: string) => boolean {
  const { acls } = server.state.database.tree;
  const openCount = showsAllPaths(server) ? acls.addedCount : -1;
  return (path) => {
    const isOpen = server.state.database.tree.acls === acls && acls.addedCount === openCount;
    return isOpen || showsPath(server, path);
  };
}

export function showsAllPaths({ config, state: { database } }: Server): boolean {
  if (config.publicZnodeNames) return true;
  let isReadable = !loginHidesNames(config);
  database.tree.acls.forEach((_, acl) => {
    isReadable &&= database.permitsRead(acl, []);
  });
  return isReadable;
}
