/** The form that limits the History view to a period and a kind of change. */

import { useState } from 'preact/hooks';
import type { ChangeFilter } from '../../console/api/shapes.ts';
import { Choice } from '../parts/fields.tsx';

const KINDS = {
  all: 'All',
  created: 'Created',
  changed: 'Changed',
  acl: 'ACL',
  deleted: 'Deleted',
};
const MINUTE_MS = 60_000;

/** The filter applies on submission, because each query replays the whole log. */
export function FilterForm({ onApply }: { onApply: (filter: ChangeFilter) => void }) {
  const [kind, setKind] = useState<keyof typeof KINDS>('all');
  const [from, setFrom] = useState('');
  const [to, setTo] = useState('');
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    onApply({
      ...(kind !== 'all' && { kind }),
      ...(from !== '' && { fromMs: new Date(from).getTime() }),
      // The last minute is included.
      ...(to !== '' && { toMs: new Date(to).getTime() + MINUTE_MS - 1 }),
    });
  };
  const time = (label: string, value: string, onChange: (value: string) => void, min = '') => (
    <label class="choice">
      {label}
      <input
        type="datetime-local"
        value={value}
        min={min}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
    </label>
  );
  return (
    <form class="line filter" aria-label="Filter" onSubmit={onSubmit}>
      <Choice label="Kind" value={kind} options={KINDS} onChange={setKind} />
      {time('From', from, setFrom)}
      {time('To', to, setTo, from)}
      <button type="submit">Filter</button>
    </form>
  );
}
