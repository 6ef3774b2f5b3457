/** Provides helpers for znode paths that the web console uses on the server and in the browser. */

export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

export function childOf(parent: string, name: string): string {
  return `${parent === '/' ? '' : parent}/${name}`;
}

export function isWithin(path: string, root: string): boolean {
  return root === '/' || path === root || path.startsWith(`${root}/`);
}

/** The path and its ancestors, up to and including `root`. */
export function* lineageOf(path: string, root: string): Generator<string, void, void> {
  for (let at = path; at !== root && at !== '/'; at = parentOf(at)) yield at;
  yield root;
}
