/** Barred inputs for servers before 3.10: what ends them, and what 3.10 and ours refuse. */

import type { BarredInput } from './barred.ts';
import { INNER_LIMITS, INNER_STATS, QUOTA_LIMITS, QUOTA_STATS } from './paths.ts';
import { partsOf, pathOf } from './request-parts.ts';

const QUOTA_ZNODES: readonly (string | null)[] = [
  QUOTA_LIMITS,
  QUOTA_STATS,
  INNER_LIMITS,
  INNER_STATS,
];
const QUOTA_TEXT = /^(?:\w+=-?\d{1,9}(?:=?[;,]|$))+$/;

export const BARRED_BEFORE_3_10: readonly BarredInput[] = [
  {
    name: 'malformed-quota',
    reason:
      '3.9 takes any text for limits and usage, then refuses all writes below the one with -5, ' +
      'and ends at the first below the other; 3.10 and we refuse the text with -8',
    bars: (request) =>
      partsOf(request).some((part) => {
        const data = part.fields[1];
        if (!QUOTA_ZNODES.includes(pathOf(part))) return false;
        if (data?.t === 'fill') return true;
        return data?.t === 'data' && (typeof data.v !== 'string' || !QUOTA_TEXT.test(data.v));
      }),
  },
];
