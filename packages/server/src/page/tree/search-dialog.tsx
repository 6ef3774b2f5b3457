/** Searches the names and values below a znode, and lists the matches as links. */

import { useState } from 'preact/hooks';
import { counted } from '../../host/amount-text.ts';
import { useReply } from '../base/requests.ts';
import type { Request } from '../base/server.ts';
import { Dialog } from '../parts/dialog.tsx';
import { Choice, TextField } from '../parts/fields.tsx';
import { Notes, StatusOf } from '../parts/states.tsx';
import { PathLink } from '../parts/table.tsx';

const SCOPES = { values: 'Names and values', names: 'Names only' };

export function SearchDialog({ path, onClose }: { path: string; onClose: () => void }) {
  const [text, setText] = useState('');
  const [scope, setScope] = useState<keyof typeof SCOPES>('values');
  const [query, setQuery] = useState<Request<'search'> | null>(null);
  const reply = useReply('search', query, 0, query);
  const result = reply.isBusy ? null : reply.data;
  const onSubmit = (): void => setQuery({ path, text, inValues: scope === 'values' });
  return (
    <Dialog
      title={`Search in ${path}`}
      submit="Search"
      close="Close"
      onSubmit={onSubmit}
      onClose={onClose}
    >
      <TextField label="Text to find" value={text} onChange={setText} />
      <Choice label="Look in" value={scope} options={SCOPES} onChange={setScope} />
      <StatusOf of={{ ...reply, data: result }} />
      {result !== null && (
        <>
          <p role="status">
            Found {counted(result.hits.length, 'znode')} among{' '}
            {counted(result.searchedCount, 'znode')}.
            {result.forbiddenCount > 0 &&
              ` Skipped ${counted(result.forbiddenCount, 'protected subtree')}.`}
          </p>
          <Notes notes={result.notes} />
          <ul class="hits">
            {result.hits.map((hit) => (
              <li>
                <PathLink path={hit.path} />
                {hit.excerpt !== null && <code>{hit.excerpt}</code>}
              </li>
            ))}
          </ul>
        </>
      )}
    </Dialog>
  );
}
