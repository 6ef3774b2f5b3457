/**
 * Decides whether an unknown field in an options object is a misspelled option. A program may pass
 * an object that also contains unrelated fields, so a field counts as misspelled only if its name
 * is close to the name of an option. For example, `ephemral` is a misspelling, but `containerId`
 * and `batch` are not.
 */

/** Option names used by other ZooKeeper clients and by Node, normalized by `fold`. */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ['sequence', 'sequential'],
  ['watcher', 'watch'],
  ['expectedversion', 'version'],
  ['abortsignal', 'signal'],
  ['connectiontimeout', 'connectTimeoutMs'],
  ['connectiontimeoutms', 'connectTimeoutMs'],
  ['canbereadonly', 'readOnly'],
  ['ssl', 'tls'],
  ['acls', 'acl'],
  ['dataversion', 'version'],
  ['expectversion', 'version'],
  ['timetolive', 'ttlMs'],
]);
/** Fields of a Stat and ordinary words, which happen to be close to an option. */
const OTHER_WORDS = /^(?:[ac]version|contain(?:s|ed|ers|ment)|(?:version|signal|session)s|date)$/;
const TTL_WITH_UNIT = /^ttl(?:in)?(?:ms|milli|sec|min|hour|day|s$)/;
/** Minimum name lengths at which a wrong first letter, or two edits, still count as a typo. */
const FIRST_LETTER_LENGTH_MIN = 6;
const TWO_EDITS_LENGTH_MIN = 9;
/** A long name with this many correct leading letters may have three edits, as in `ephermal`. */
const SAME_START_LENGTH = 4;

/**
 * Returns whether the field misspells the option. Many words resemble a short option name, so a
 * typo of a short name is only `possible`, and the caller must also check the value.
 */
export function misspelling(field: string, option: string): 'certain' | 'possible' | 'no' {
  const [given, known] = [fold(field), fold(option)];
  if ([given, `${given}ms`, given.replace(/^is/, '')].includes(known)) return 'certain';
  if (ALIASES.get(given) === option) return 'certain';
  if (option === 'ttlMs' && TTL_WITH_UNIT.test(given)) return 'certain';
  if (!isTypo(field, option)) return 'no';
  return known.length < FIRST_LETTER_LENGTH_MIN ? 'possible' : 'certain';
}

function isTypo(field: string, option: string): boolean {
  const [given, known] = [fold(field), fold(option)];
  const isCompound = field.startsWith(option) && /^[^a-z]/.test(field.slice(option.length));
  if (isCompound || OTHER_WORDS.test(field)) return false;
  if (known.length < FIRST_LETTER_LENGTH_MIN && given[0] !== known[0]) return false;
  if (known.length < TWO_EDITS_LENGTH_MIN) return isWithin(1, given, known);
  // `container` is excluded, because too many words share its prefix.
  const startsAlike = option !== 'container' && given.startsWith(known.slice(0, SAME_START_LENGTH));
  return isWithin(startsAlike ? 3 : 2, given, known);
}

function fold(name: string): string {
  return name.toLowerCase().replace(/[-_]/g, '');
}

/** An edit inserts, deletes or replaces a letter, or swaps two adjacent ones. */
function isWithin(edits: number, a: string, b: string): boolean {
  if (a === b) return true;
  if (edits === 0 || Math.abs(a.length - b.length) > edits) return false;
  let at = 0;
  while (a[at] === b[at]) at++;
  const rest = (skipA: number, skipB: number) =>
    isWithin(edits - 1, a.slice(at + skipA), b.slice(at + skipB));
  const isSwap = a[at] === b[at + 1] && a[at + 1] === b[at];
  return rest(1, 1) || rest(1, 0) || rest(0, 1) || (isSwap && rest(2, 2));
}
