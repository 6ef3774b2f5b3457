/** Edits the ACL of a znode as lines of text, and shows the difference before it is saved. */

import { useState } from 'preact/hooks';
import type { ZnodeHead } from '../../console/api/shapes.ts';
import { useAction } from '../base/requests.ts';
import { call } from '../base/server.ts';
import { Dialog } from '../parts/dialog.tsx';
import { Difference } from '../parts/difference.tsx';
import { TextArea } from '../parts/fields.tsx';
import { StatusOf } from '../parts/states.tsx';

export function entriesOf(text: string): string[] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
}

export function AclField({ value, onChange }: { value: string; onChange: (text: string) => void }) {
  return (
    <>
      <TextArea label="ACL" rows={3} value={value} onChange={onChange} />
      <small>
        One <code>scheme:id:permissions</code> per line. The permissions are <b>c</b>reate, <b>d</b>
        elete, <b>r</b>ead, <b>w</b>rite and <b>a</b>dmin. <code>auth::cdrwa</code> stands for your
        login.
      </small>
    </>
  );
}

export function AclDialog({
  path,
  head,
  onClose,
}: {
  path: string;
  head: ZnodeHead;
  onClose: () => void;
}) {
  const [{ acl, stat }] = useState(head);
  const [text, setText] = useState(acl.join('\n'));
  const action = useAction();
  const request = { path, czxid: stat.czxid, version: stat.aversion, acl: entriesOf(text) };
  return (
    <Dialog
      title={`Change the ACL of ${path}`}
      submit="Save"
      isBusy={action.isBusy}
      isDirty={text !== acl.join('\n')}
      onSubmit={() => action.run(() => call('set-acl', request).then(onClose))}
      onClose={onClose}
    >
      <AclField value={text} onChange={setText} />
      <Difference before={acl.join('\n')} after={request.acl.join('\n')} />
      <StatusOf of={action} />
    </Dialog>
  );
}
