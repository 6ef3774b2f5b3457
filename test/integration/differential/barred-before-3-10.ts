/**
 * Inputs excluded for servers before 3.10: they crash those servers, and 3.10 and Zabra reject
 * them.
 */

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
      '3.9 accepts any text as limits or usage; with malformed limits it rejects all writes ' +
      'under the path with -5, and with malformed usage it crashes at the first one; 3.10 and ' +
      'Zabra reject the text with -8',
    bars: (request) =>
      partsOf(request).some((part) => {
        const data = part.fields[1];
        if (!QUOTA_ZNODES.includes(pathOf(part))) return false;
        if (data?.t === 'fill') return true;
        return data?.t === 'data' && (typeof data.v !== 'string' || !QUOTA_TEXT.test(data.v));
      }),
  },
];
