/**
 * The form fields for a znode's new data. JSON that is stored on one line is indented for editing,
 * and put back on one line for saving. All other text is sent exactly as typed.
 */

import type { Draft } from '../../console/api/shapes.ts';
import { inlineJson } from '../../subtree/json-layout.ts';
import { hexRows } from '../base/format.ts';
import { Choice, TextArea } from '../parts/fields.tsx';
import { Notice } from '../parts/states.tsx';
import { indented } from '../parts/value-text.tsx';

const FORMS = { text: 'Text', json: 'JSON', binary: 'Hexadecimal bytes', null: 'No data (null)' };
const COMPRESSIONS = { none: 'None', gzip: 'gzip', zlib: 'zlib' };

function isOneLine({ form, text }: Draft): boolean {
  return form === 'json' && !text.trimEnd().includes('\n');
}

export function draftOf(value: Draft): Draft {
  const { form, text, compression, isCrlf } = value;
  const shown = isOneLine(value) ? indented(value) : text;
  return { form, compression, isCrlf, text: form === 'binary' ? hexRows(text).join('\n') : shown };
}

/** What to store for an edit of `value`. */
export function storedOf(draft: Draft, value: Draft): Draft {
  if (draft.text === draftOf(value).text && draft.form === value.form) {
    return { ...draft, text: value.text };
  }
  const isInlined = isOneLine(value) && draft.form === 'json' && whyNotJson(draft) === null;
  return isInlined ? { ...draft, text: inlineJson(draft.text, value.text) } : draft;
}

/** Returns why the text is not JSON although it should be, or null. */
export function whyNotJson({ form, text }: Draft): string | null {
  try {
    if (form === 'json') JSON.parse(text);
    return null;
  } catch (error) {
    return `This is not valid JSON: ${(error as Error).message}. Correct it, or choose Text`;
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
  const complaint = whyNotJson(draft);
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
      {complaint !== null && <Notice tone="warn">{complaint}.</Notice>}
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
