/**
 * A static check of the rule "persist before acknowledging". A learner sends acknowledgements only
 * from dedicated places, which only disk completion handlers may call. The one exception makes no
 * new promise: ACKEPOCH with -1, for an epoch that is already on disk.
 */

import { lineAt, type Source } from './sources.ts';

const SPOKEN = /\bsend(?:Range)?\(\s*PacketType\.ACK(?:EPOCH)?\b/g;
/** Acknowledgements may be sent only by a `#sendAck...` method or the function in `#ack`. */
const SPEAKER = /^#sendAck/;
const FIELD = /this\.#ack = [^;]*$/;
const ENTERED = /this\.#sendAck\w*\((?!-1\))|this\.#ack\b(?! =)/g;
const COMPLETION = /^(?:onStored|onSynced)$/;
/** A member of a class, as the formatter writes it. */
const MEMBER = /^ {2}(?:(?:static|async|get|set) )?(#?\w+)\(/gm;

/** `path:line` of each acknowledgement, and whether it is allowed there. */
export function acknowledgements(source: Source): { place: string; lawful: boolean }[] {
  const { path, text } = source;
  const spoken = [...text.matchAll(SPOKEN)].map(({ index }) => {
    const before = text.slice(0, index);
    return { index, lawful: SPEAKER.test(memberAt(text, index)) || FIELD.test(before) };
  });
  const entered = [...text.matchAll(ENTERED)].map(({ index }) => {
    return { index, lawful: COMPLETION.test(memberAt(text, index)) };
  });
  return [...spoken, ...entered].map(({ index, lawful }) => {
    return { place: `${path}:${lineAt(text, index)}`, lawful };
  });
}

function memberAt(text: string, index: number): string {
  let name = '';
  for (const match of text.slice(0, index).matchAll(MEMBER)) name = match[1] ?? '';
  return name;
}
