/** The buttons that export a subtree to a YAML file, and import such a file. */

import { useRef, useState } from 'preact/hooks';
import type { Action } from '../base/requests.ts';
import { CallError, type CallOptions, call } from '../base/server.ts';
import { CopyDialog } from '../parts/copy-dialog.tsx';

/** The server's limit. A browser may not even manage to read a much larger file. */
const FILE_BYTES_MAX = 32 << 20;

export function ExportButton({ path, action }: { path: string; action: Action }) {
  const download = async (options: CallOptions): Promise<void> => {
    const { yaml } = await call('export', { path }, options);
    const link = document.createElement('a');
    link.href = URL.createObjectURL(new Blob([yaml], { type: 'application/yaml' }));
    link.download = `${path.slice(path.lastIndexOf('/') + 1) || 'root'}.yaml`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  };
  return (
    <button type="button" onClick={() => action.run(download)}>
      Export
    </button>
  );
}

export function ImportButton({ path }: { path: string }) {
  const input = useRef<HTMLInputElement>(null);
  const [chosen, setChosen] = useState<{ name: string; base64: Promise<string> } | null>(null);
  const onChange = (): void => {
    const file = input.current?.files?.[0];
    if (file !== undefined) setChosen({ name: file.name, base64: base64Of(file) });
    if (input.current !== null) input.current.value = '';
  };
  return (
    <>
      <button type="button" onClick={() => input.current?.click()}>
        Import
      </button>
      <input type="file" hidden ref={input} onChange={onChange} />
      {chosen !== null && (
        <CopyDialog
          verb="Import"
          title={`Import into ${path}`}
          copy={async (isDryRun, options) =>
            call('import', { path, isDryRun, base64: await chosen.base64 }, options)
          }
          onClose={() => setChosen(null)}
        >
          <p>
            The path <code>/</code> in {chosen.name} becomes <code>{path}</code>.
          </p>
        </CopyDialog>
      )}
    </>
  );
}

function base64Of(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    const refuse = (reason: string): void =>
      reject(new CallError('invalid', `Cannot import "${file.name}": ${reason}`));
    if (file.size > FILE_BYTES_MAX)
      return refuse('it is larger than 32 MiB. Use "zabra tree import"');
    const reader = new FileReader();
    reader.addEventListener('load', () => resolve(String(reader.result).split(',')[1] ?? ''));
    reader.addEventListener('error', () => refuse('the browser cannot read it'));
    reader.readAsDataURL(file);
  });
}
