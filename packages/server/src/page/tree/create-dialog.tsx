/**
 * Creates a persistent child znode. The ACL defaults to the parent's ACL, so that the child is not
 * left unprotected by accident.
 */

import { useState } from 'preact/hooks';
import { childOf } from '../../console/api/paths.ts';
import type { Draft, ZnodeHead } from '../../console/api/shapes.ts';
import { linkTo } from '../base/links.ts';
import { useAction } from '../base/requests.ts';
import { call } from '../base/server.ts';
import { Dialog } from '../parts/dialog.tsx';
import { TextField } from '../parts/fields.tsx';
import { StatusOf } from '../parts/states.tsx';
import { AclField, entriesOf } from './acl-dialog.tsx';
import { DraftEditor, whyNotJson } from './draft-editor.tsx';

const EMPTY: Draft = { form: 'text', text: '', compression: 'none', isCrlf: false };

export function CreateDialog({
  path,
  head,
  onClose,
}: {
  path: string;
  head: ZnodeHead;
  onClose: () => void;
}) {
  const [name, setName] = useState('');
  const [draft, setDraft] = useState(EMPTY);
  const [acl, setAcl] = useState(head.acl.join('\n'));
  const action = useAction();
  const create = async (): Promise<void> => {
    await call('create', { path: childOf(path, name), ...draft, acl: entriesOf(acl) });
    onClose();
    location.hash = linkTo('tree', childOf(path, name));
  };
  return (
    <Dialog
      title={`New child of ${path}`}
      submit="Create"
      isBusy={action.isBusy}
      isInvalid={whyNotJson(draft) !== null}
      isDirty={draft !== EMPTY}
      onSubmit={() => action.run(create)}
      onClose={onClose}
    >
      <TextField label="Name" value={name} onChange={setName} />
      <DraftEditor draft={draft} onChange={setDraft} />
      <AclField value={acl} onChange={setAcl} />
      <StatusOf of={action} />
    </Dialog>
  );
}
