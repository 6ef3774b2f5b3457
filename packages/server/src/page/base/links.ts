/** Parses and builds the URL fragment, which holds the current view and znode path. */

import { useEffect, useState } from 'preact/hooks';

export const VIEWS = ['ensemble', 'tree', 'clients', 'history'] as const;
export type View = (typeof VIEWS)[number];

export function linkTo(view: View, path = '/'): string {
  return `#/${view}${path === '/' ? '' : path.split('/').map(encodeURIComponent).join('/')}`;
}

export function useLocation(): { readonly view: View; readonly path: string } {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const isEditing = (): boolean => document.querySelector('dialog[data-dirty=true]') !== null;
    addEventListener('beforeunload', (event) => isEditing() && event.preventDefault());
    addEventListener('hashchange', ({ oldURL }) => {
      if (isEditing() && !confirm('Discard your changes?')) history.pushState(null, '', oldURL);
      else setHash(location.hash);
    });
  }, []);
  const [, name, path = ''] = /^#\/(\w+)(.*?)\/?$/s.exec(hash) ?? [];
  return { view: VIEWS.find((view) => view === name) ?? 'ensemble', path: decoded(path) || '/' };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
