/** The cards that describe one znode: its data, its Stat, its ACL and, for a lock, its queue. */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { ZnodeHead } from '../../console/api/shapes.ts';
import { sizeText } from '../../host/amount-text.ts';
import { countText, dateText } from '../base/format.ts';
import { useReply } from '../base/requests.ts';
import { LockQueue } from '../parts/lock-queue.tsx';
import { Card, Notice, StatusOf } from '../parts/states.tsx';
import { SessionLabel } from '../parts/table.tsx';
import { ValueText } from '../parts/value-text.tsx';
import { AclDialog } from './acl-dialog.tsx';
import { EditDialog } from './edit-dialog.tsx';

interface ZnodeProps {
  readonly path: string;
  readonly head: ZnodeHead;
  readonly allowsEdits: boolean;
  readonly onChanged: () => void;
}

const LOCK_REFRESH_MS = 2000;
const FORMS = { null: 'null', text: 'text', json: 'JSON', binary: 'binary' };

export function DataCard({ path, head, allowsEdits, onChanged }: ZnodeProps) {
  const reply = useReply('value', { path }, 0, head.stat.mzxid);
  const znode = reply.data;
  const [isRaw, setRaw] = useState(false);
  // The dialog keeps its znode, so that a failed refresh cannot discard a draft.
  const [edited, setEdited] = useState<typeof znode>(null);
  const onClose = (): void => {
    setEdited(null);
    onChanged();
  };
  const tools = znode !== null && (
    <>
      {znode.value.compression !== 'none' && (
        <span class="badge accent">{znode.value.compression}</span>
      )}
      <span class="badge">
        {FORMS[znode.value.form]} · {sizeText(znode.value.storedBytes)}
      </span>
      {znode.value.form === 'json' && (
        <button type="button" aria-pressed={isRaw} onClick={() => setRaw(!isRaw)}>
          Raw
        </button>
      )}
      {allowsEdits && head.may.write && (
        <button type="button" class="primary" onClick={() => setEdited(znode)}>
          Edit
        </button>
      )}
    </>
  );
  return (
    <Card title="Data" tools={tools}>
      <StatusOf of={reply} />
      {reply.error !== null && (
        <p class="foot">
          <button type="button" onClick={reply.reload}>
            Try again
          </button>
        </p>
      )}
      {znode?.value.refusal && <Notice tone="warn">{znode.value.refusal}.</Notice>}
      {znode !== null && <ValueText value={znode.value} isRaw={isRaw} />}
      {edited !== null && <EditDialog path={path} znode={edited} onClose={onClose} />}
    </Card>
  );
}

export function StatCard({ head: { stat } }: { head: ZnodeHead }) {
  const facts: readonly (readonly [string, ComponentChildren])[] = [
    [
      'Created',
      <>
        {dateText(stat.ctimeMs)} <code>{stat.czxid}</code>
      </>,
    ],
    [
      'Modified',
      <>
        {dateText(stat.mtimeMs)} <code>{stat.mzxid}</code>
      </>,
    ],
    ['Version', stat.version],
    ['Children', countText(stat.childCount)],
    ['Ephemeral owner', stat.owner === null ? 'None' : <SessionLabel session={stat.owner} />],
  ];
  return (
    <Card title="Details">
      <dl>
        {facts.map(([term, value]) => (
          <>
            <dt>{term}</dt>
            <dd>{value}</dd>
          </>
        ))}
      </dl>
    </Card>
  );
}

export function AclCard({ path, head, allowsEdits, onChanged }: ZnodeProps) {
  const [isEditing, setEditing] = useState(false);
  const onClose = (): void => {
    setEditing(false);
    onChanged();
  };
  const tools = allowsEdits && head.may.admin && (
    <button type="button" onClick={() => setEditing(true)}>
      Change
    </button>
  );
  return (
    <Card title="ACL" tools={tools}>
      <pre class="value" role="group" aria-label="ACL entries" tabIndex={0}>
        {head.acl.join('\n')}
      </pre>
      {isEditing && <AclDialog path={path} head={head} onClose={onClose} />}
    </Card>
  );
}

export function LockCard({ path }: { path: string }) {
  const reply = useReply('lock', { path }, LOCK_REFRESH_MS);
  return (
    <Card title="Lock">
      <StatusOf of={reply} />
      {reply.data !== null && <LockQueue lock={reply.data} />}
    </Card>
  );
}
