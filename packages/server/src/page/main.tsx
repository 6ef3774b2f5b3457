/**
 * The entry point of the web console's page. It renders the header and the view that the URL
 * selects.
 */

import { render } from 'preact';
import { useEffect } from 'preact/hooks';
import { linkTo, useLocation, VIEWS } from './base/links.ts';
import { useInfo } from './base/login.ts';
import { takeToken } from './base/server.ts';
import { ClientsView } from './clients/clients-view.tsx';
import { EnsembleView } from './ensemble/ensemble-view.tsx';
import { HistoryView } from './history/history-view.tsx';
import { StatusOf } from './parts/states.tsx';
import { Account } from './sign-in.tsx';
import { TreeView } from './tree/tree-view.tsx';

const THEME = 'zabra-theme';
const TITLES = { ensemble: 'Ensemble', tree: 'Tree', clients: 'Clients', history: 'History' };

function applyTheme(): void {
  document.documentElement.dataset['theme'] = localStorage.getItem(THEME) ?? '';
}

function switchTheme(): void {
  const isDark = getComputedStyle(document.documentElement).colorScheme === 'dark';
  const prefersDark = matchMedia('(prefers-color-scheme: dark)').matches;
  const wasDark = localStorage.getItem(THEME) === null ? prefersDark : isDark;
  localStorage.setItem(THEME, wasDark ? 'light' : 'dark');
  applyTheme();
}

function Console() {
  const { view, path } = useLocation();
  const reply = useInfo();
  const info = reply.data;
  useEffect(() => {
    document.title = `${path === '/' ? '' : `${path} · `}${TITLES[view]} · Zabra`;
  }, [view, path]);
  return (
    <>
      <header class="top">
        <span class="brand" title={info?.version}>
          <img src="icon.svg" alt="" width={24} height={24} />
          Zabra
        </span>
        <nav aria-label="Views">
          {VIEWS.map((one) => (
            <a href={linkTo(one)} aria-current={one === view && 'page'}>
              {TITLES[one]}
            </a>
          ))}
        </nav>
        <div class="tools">
          <code class="servers" title={info?.servers}>
            {info?.servers}
          </code>
          {info?.allowsEdits === false && <span class="badge">read-only</span>}
          <button type="button" aria-label="Switch between light and dark" onClick={switchTheme}>
            ◐
          </button>
          {info !== null && <Account user={info.user} />}
        </div>
      </header>
      <main class="stack">
        <StatusOf of={reply} />
        {info !== null && view === 'ensemble' && <EnsembleView path={path} />}
        {info !== null && view === 'tree' && <TreeView path={path} info={info} />}
        {info !== null && view === 'clients' && <ClientsView allowsEdits={info.allowsEdits} />}
        {info !== null && view === 'history' && <HistoryView path={path} info={info} />}
      </main>
    </>
  );
}

takeToken();
applyTheme();
render(<Console />, document.body);
