/**
 * The form fields for a znode's new data. The text is sent exactly as typed, even if it is JSON.
 */

import type { Draft } from '../../console/api/shapes.ts';
import { hexRows } from '../base/format.ts';
import { Choice, TextArea } from '../parts/fields.tsx';

const FORMS = { text: 'Text', json: 'JSON', binary: 'Hexadecimal bytes', null: 'No data (null)' };
const COMPRESSIONS = { none: 'None', gzip: 'gzip', zlib: 'zlib' };

export function draftOf({ form, text, compression, isCrlf }: Draft): Draft {
  return { form, compression, isCrlf, text: form === 'binary' ? hexRows(text).join('\n') : text };
}

/** Returns why the text is not JSON although it should be, or null. */
export function whyNotJson({ form, text }: Draft): string | null {
  try {
    if (form === 'json') JSON.parse(text);
    return null;
  } catch (error) {
    return `This is not valid JSON: ${(error as Error).message}`;
  }
}

export function DraftEditor({
  draft,
  onChange,
}: {
  draft: Draft;
  onChange: (draft: Draft) => void;
}) {
  const isNull = draft.form === 'null';
  return (
    <>
      {!isNull && (
        <TextArea
          label="Data"
          rows={12}
          value={draft.text}
          onChange={(text) => onChange({ ...draft, text })}
        />
      )}
      <div class="line">
        <Choice
          label="Format"
          value={draft.form}
          options={FORMS}
          onChange={(form) => onChange({ ...draft, form })}
        />
        {!isNull && (
          <Choice
            label="Compression"
            value={draft.compression}
            options={COMPRESSIONS}
            onChange={(compression) => onChange({ ...draft, compression })}
          />
        )}
      </div>
    </>
  );
}
