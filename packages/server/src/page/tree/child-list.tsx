/** Lists the children of a znode in pages, with a filter. The list refreshes by itself. */

import { useEffect, useState } from 'preact/hooks';
import { childOf } from '../../console/api/paths.ts';
import type { ChildRow } from '../../console/api/shapes.ts';
import { sizeText } from '../../host/amount-text.ts';
import { countText } from '../base/format.ts';
import { linkTo } from '../base/links.ts';
import { useReply } from '../base/requests.ts';
import { Filter } from '../parts/fields.tsx';
import { Card, Empty, StatusOf } from '../parts/states.tsx';

const REFRESH_MS = 3000;

interface ListProps {
  readonly parent: string;
  readonly current: string;
  /** Changes when the list is known to have changed. */
  readonly version: string;
  readonly onLock: (isLock: boolean) => void;
}

export function ChildList({ parent, current, version, onLock }: ListProps) {
  const [filter, setFilter] = useState('');
  const [offset, setOffset] = useState(0);
  const reply = useReply('children', { path: parent, filter, offset }, REFRESH_MS, version);
  const page = reply.data;
  useEffect(() => onLock(page?.isLock === true), [page?.isLock]);
  const onFilter = (text: string): void => {
    setFilter(text);
    setOffset(0);
  };
  return (
    <Card
      title={parent === current ? 'Children' : 'Siblings'}
      tools={<Filter label="Filter by name" value={filter} onChange={onFilter} />}
    >
      <StatusOf of={reply} />
      {page?.count === 0 && <Empty>{filter === '' ? 'No children.' : 'No name matches.'}</Empty>}
      <ul class="children">
        {page?.rows.map((row) => {
          const path = childOf(parent, row.name);
          return (
            <li key={row.name}>
              <a href={linkTo('tree', path)} aria-current={path === current && 'page'}>
                <span class="path">{row.name}</span>
                <Summary row={row} />
              </a>
            </li>
          );
        })}
      </ul>
      {page !== null && page.count > page.pageSize && (
        <nav class="foot pager" aria-label="Pages">
          <button
            type="button"
            disabled={page.offset === 0}
            onClick={() => setOffset(page.offset - page.pageSize)}
          >
            Previous
          </button>
          <span>
            {countText(page.offset + 1)}–
            {countText(Math.min(page.count, page.offset + page.pageSize))} of{' '}
            {countText(page.count)}
          </span>
          <button
            type="button"
            disabled={page.offset + page.pageSize >= page.count}
            onClick={() => setOffset(page.offset + page.pageSize)}
          >
            Next
          </button>
        </nav>
      )}
      {page?.isStale && (
        <p class="foot">This long list has changed, and will be refreshed shortly.</p>
      )}
    </Card>
  );
}

function Summary({ row: { stat } }: { row: ChildRow }) {
  if (stat === null) return <span class="badge warn">no access</span>;
  if (stat.owner !== null) return <span class="badge accent">ephemeral</span>;
  const { childCount, dataBytes } = stat;
  return <small>{childCount > 0 ? `${countText(childCount)} ›` : sizeText(dataBytes)}</small>;
}
