/** Lets a web console user sign in with a ZooKeeper identity, and sign out again. */

import { useState } from 'preact/hooks';
import { useAction } from './base/requests.ts';
import { becomeVisitor, call } from './base/server.ts';
import { Dialog } from './parts/dialog.tsx';
import { Choice, TextField } from './parts/fields.tsx';
import { StatusOf } from './parts/states.tsx';

const SCHEMES = { digest: 'Digest', sasl: 'SASL (DIGEST-MD5)' };

export function Account({ user }: { user: string | null }) {
  const [isOpen, setOpen] = useState(false);
  const signOut = (): void => void call('sign-out', {}).finally(() => becomeVisitor(''));
  if (user !== null) {
    return (
      <>
        <span class="badge accent">{user}</span>
        <button type="button" onClick={signOut}>
          Sign out
        </button>
      </>
    );
  }
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>
        Sign in
      </button>
      {isOpen && <SignInDialog onClose={() => setOpen(false)} />}
    </>
  );
}

function SignInDialog({ onClose }: { onClose: () => void }) {
  const [scheme, setScheme] = useState<keyof typeof SCHEMES>('digest');
  const [user, setUser] = useState('');
  const [password, setPassword] = useState('');
  const action = useAction();
  const signIn = async () => becomeVisitor((await call('sign-in', { scheme, user, password })).key);
  return (
    <Dialog
      title="Sign in to ZooKeeper"
      submit="Sign in"
      isBusy={action.isBusy}
      onSubmit={() => action.run(signIn)}
      onClose={onClose}
    >
      <TextField label="User" value={user} onChange={setUser} />
      <TextField label="Password" value={password} onChange={setPassword} isSecret />
      <Choice label="Scheme" value={scheme} options={SCHEMES} onChange={setScheme} />
      {scheme === 'digest' && (
        <small>
          ZooKeeper accepts any digest password. With a wrong one, protected znodes stay closed.
        </small>
      )}
      <StatusOf of={action} />
    </Dialog>
  );
}
