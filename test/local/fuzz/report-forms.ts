/**
 * The form of each report as a strict reader expects it, whatever clients have sent: which lines it
 * consists of, and how long they are. Written from the documented formats, not from the server.
 */

import { expectThat } from './finding.ts';

/** Each of the 16,384 characters of a path may expand to a six-character escape. */
const VALUE_LENGTH_MAX = 6 * 16_384 + 100;
/** The same for the 128 characters of a namespace, with the rest of the line. */
const METRIC_LINE_LENGTH_MAX = 1300;
const MESSAGE_LENGTH_MAX = 16_384 + 100;
/** Characters that some parser treats as a line break, or that control a terminal. */
const CONTROL = /(?![\t\n])[\p{Cc}\p{Zl}\p{Zp}]/u;

const SESSION = '0x[0-9a-f]+';
const CONNECTION = String.raw` /[\d.]+:\d+\[\d\]\([\w=,.-]+\)`;
const SUMMARY = String.raw`[A-Z][\w /]+: [^\t]+|READ-ONLY .*`;
const HIDDEN = 'Paths that an ACL protects are left out, .+';
const NUMBER = String.raw`-?\d+(?:\.\d+)?(?:e[+-]\d+)?`;

/** The line format of each read-only four-letter word. */
export const WORD_LINES: ReadonlyMap<string, RegExp> = new Map(
  Object.entries({
    conf: String.raw`[\w.]+=[^\t]*|membership: `,
    cons: `${CONNECTION}|`,
    dirs: String.raw`\w+_size: \d+`,
    dump: String.raw`[^\t]+:|\t[^\t]+|${SESSION}\t\d+ms|${HIDDEN}`,
    envi: String.raw`Environment:|[\w.]+=[^\t]*`,
    gtmk: NUMBER,
    hash: `[0-9a-f]+: ${NUMBER}|`,
    isro: 'rw|ro',
    mntr: String.raw`zk_(?:version|server_state|peer_state)\t[\w .-]+|zk_\S+\t${NUMBER}`,
    ruok: 'imok',
    srvr: SUMMARY,
    stat: `${SUMMARY}|Clients:|${CONNECTION}|`,
    wchc: String.raw`${SESSION}|\t[^\t]*|${HIDDEN}|`,
    wchp: String.raw`[^\t]*|\t${SESSION}`,
    wchs: String.raw`\d+ connections watching \d+ paths|Total watches:\d+`,
  }).map(([word, line]) => [word, new RegExp(`^(?:${line})$`)]),
);

const LABEL = String.raw`\w+="(?:[^"\\]|\\["\\n])*"`;
const SAMPLE = String.raw`[a-zA-Z_:][\w:]*(?:\{${LABEL}(?:,${LABEL})*\})?`;
const PROMETHEUS_LINE = new RegExp(
  String.raw`^(?:# (?:HELP|TYPE) [\w:]+ .+|${SAMPLE} (?:${NUMBER}|Na[nN]|[+-]Inf)|)$`,
);

const FIELD = String.raw`[^\t\n]{0,${VALUE_LENGTH_MAX}}`;
const AUDIT_LINE = new RegExp(
  String.raw`^session=${SESSION}\tuser=${FIELD}(?:\tip=[\d.]+)?\toperation=\w+` +
    String.raw`(?:\tznode=${FIELD})?(?:\tznode_type=\w+)?(?:\tacl=${FIELD})?` +
    String.raw`\tresult=(?:success|failure|invoked)$`,
);

export function expectWord(word: string, text: string): void {
  if (text.startsWith(`${word} is not executed because it shows paths`)) return;
  const form = WORD_LINES.get(word) as RegExp;
  const isMetrics = word === 'mntr';
  const lines = expectLines(word, text, form, isMetrics ? METRIC_LINE_LENGTH_MAX : undefined);
  if (isMetrics) expectDistinct(word, lines, '\t');
}

export function expectPrometheus(text: string): void {
  const lines = expectLines('/metrics', text, PROMETHEUS_LINE, METRIC_LINE_LENGTH_MAX);
  const samples = lines.filter((line) => /^\w/.test(line));
  expectDistinct('/metrics', samples, ' ');
}

export function expectJson(command: string, text: string): void {
  expectText(command, text);
  const { error } = JSON.parse(text, (name: string, value: unknown) => {
    const length = Math.max(name.length, typeof value === 'string' ? value.length : 0);
    expectThat(length <= VALUE_LENGTH_MAX, () => `${command} has a string of ${length} characters`);
    return value;
  }) as { readonly error?: unknown };
  expectThat(error !== undefined, () => `${command} has no member "error"`);
}

export function expectAuditLine(line: string): void {
  expectText('The audit log', line);
  expectThat(AUDIT_LINE.test(line), () => `The audit log has the line ${quoted(line)}`);
}

export function expectLogMessage(message: string): void {
  const isFine = message.length <= MESSAGE_LENGTH_MAX && !message.startsWith('Cannot produce');
  expectThat(isFine, () => `The log has ${message.length} characters: ${quoted(message)}`);
}

function expectText(report: string, text: string): void {
  const at = text.search(CONTROL);
  expectThat(at < 0, () => `${report} has a control character: ${quoted(text.slice(at))}`);
}

function expectLines(report: string, text: string, form: RegExp, lengthMax = VALUE_LENGTH_MAX) {
  expectText(report, text);
  const lines = text.replace(/\n$/, '').split('\n');
  for (const line of lines) {
    const isFine = line.length <= lengthMax && form.test(line);
    expectThat(isFine, () => `${report} has a line of ${line.length} characters: ${quoted(line)}`);
  }
  return lines;
}

/** No metric has two values. */
function expectDistinct(report: string, lines: readonly string[], separator: string): void {
  const seen = new Set<string>();
  for (const line of lines) {
    const name = line.slice(0, line.lastIndexOf(separator));
    expectThat(!seen.has(name), () => `${report} has ${quoted(name)} twice`);
    seen.add(name);
  }
}

function quoted(text: string): string {
  return JSON.stringify(text.slice(0, 200));
}
