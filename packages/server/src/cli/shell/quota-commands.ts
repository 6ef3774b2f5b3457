/**
 * Implements the shell commands setquota, listquota and delquota. The protocol has no quota
 * operation. A quota is a pair of znodes below `/zookeeper/quota`, which the servers read
 * (operations.md 4.5, client-protocol.md 14). These znodes store the limits and the usage in this
 * format:
 *
 *   count=2,bytes=-1=;byteHardLimit=-1;countHardLimit=-1
 *
 * The extra `=` after the value of `bytes` makes older parsers ignore the hard limits. The value -1
 * means no limit.
 */

import { isZooKeeperError } from '@zabra/client';
import type { Arguments } from './argument-parser.ts';
import { type Commands, intOf, longOf, type ShellClient } from './command.ts';
import type { Printer } from './printer.ts';
import { cliFailure, ShellFailure } from './shell-failure.ts';
import { checkPath, childPath, ifThere } from './znode-paths.ts';

const QUOTA_PATH = '/zookeeper/quota';
const LIMITS_NAME = 'zookeeper_limits';
const STATS_NAME = 'zookeeper_stats';

const NO_LIMITS = { count: -1n, bytes: -1n, countHardLimit: -1n, byteHardLimit: -1n };
type QuotaLimits = Readonly<typeof NO_LIMITS>;

/** A missing or non-numeric value means no limit. */
function parseLimits(text: string): QuotaLimits {
  const found = [...text.matchAll(/(?<=^|[,;])(\w+)=(-?\d+)/g)];
  const values = found.map(([, key = '', value = '']) => [key, BigInt(value)]);
  return { ...NO_LIMITS, ...(Object.fromEntries(values) as Partial<QuotaLimits>) };
}

function formatLimits(limits: QuotaLimits): string {
  const { count, bytes, byteHardLimit, countHardLimit } = limits;
  const hard = `byteHardLimit=${byteHardLimit};countHardLimit=${countHardLimit}`;
  return `count=${count},bytes=${bytes}=;${hard}`;
}

type LimitKey = keyof QuotaLimits;

const KEYS: Readonly<Record<string, LimitKey>> = {
  n: 'count',
  b: 'bytes',
  N: 'countHardLimit',
  B: 'byteHardLimit',
};

export const QUOTA_COMMANDS: Commands = {
  setquota: {
    syntax: '-n|-b|-N|-B val path',
    options: 'n:b:N:B:',
    async run({ client, printer, usage }, args) {
      const option = oneOption(args);
      if (option === null) {
        const group =
          '-n num soft quota, -b bytes soft quota, -N num hard quota, -B bytes hard quota';
        throw cliFailure('MissingOption', `Missing required option: [${group}]`);
      }
      const [path] = args.words;
      if (path === undefined) throw usage();
      if (path.startsWith(QUOTA_PATH)) {
        throw new ShellFailure(`cannot set a quota under the path: ${QUOTA_PATH}`);
      }
      const value = limitValue(option, args.options.get(option) ?? '');
      checkPath(path);
      // Rejects a quota on the root, because servers do not track usage for the whole tree.
      checkPath(`${QUOTA_PATH}${path}`);
      await setLimit(client, printer, path, KEYS[option] as LimitKey, value);
    },
  },
  listquota: {
    syntax: 'path',
    wordsMin: 1,
    async run({ client, printer }, { words: [path = ''] }) {
      const limitsPath = `${QUOTA_PATH}${path}/${LIMITS_NAME}`;
      printer.errorLine(`absolute path is ${limitsPath}`);
      checkPath(limitsPath);
      const limits = await textOf(client, limitsPath);
      if (limits === null) throw new ShellFailure(`quota for ${path} does not exist.`);
      printer.line(`Output quota for ${path} ${limits}`);
      const stats = await textOf(client, `${QUOTA_PATH}${path}/${STATS_NAME}`);
      printer.line(`Output stat for ${path} ${stats ?? ''}`);
    },
  },
  delquota: {
    syntax: '[-n|-b|-N|-B] path',
    options: 'nbNB',
    async run({ client, printer, usage }, args) {
      const option = oneOption(args);
      const [path] = args.words;
      if (path === undefined) throw usage();
      const limitsPath = `${QUOTA_PATH}${path}/${LIMITS_NAME}`;
      checkPath(limitsPath);
      const text = await textOf(client, limitsPath);
      if (text === null) {
        printer.line(`Quota does not exist for ${path}`);
        throw new ShellFailure('');
      }
      if (option === null) return removeQuota(client, path);
      const limits = { ...parseLimits(text), [KEYS[option] as LimitKey]: -1n };
      await client.setData(limitsPath, formatLimits(limits));
    },
  },
};

/** The only option of the group that was given; null for none. @throws ShellFailure */
function oneOption({ options }: Arguments): string | null {
  const [first, second] = options.keys();
  if (second !== undefined) {
    const reason =
      `The option '${second}' was specified but an option from this group ` +
      `has already been selected: '${first}'`;
    throw cliFailure('AlreadySelected', reason);
  }
  return first ?? null;
}

function limitValue(option: string, text: string): bigint {
  const isCount = option.toLowerCase() === 'n';
  const value = isCount ? intOf(text) : longOf(text);
  if (value === null) {
    throw new ShellFailure('NumberFormatException happens when parsing the option value');
  }
  if (isCount && value <= 0n) throw new ShellFailure('the num quota must be greater than zero');
  if (value < 0n) throw new ShellFailure('the bytes quota must be greater than or equal to zero');
  return BigInt(value);
}

async function setLimit(
  client: ShellClient,
  printer: Printer,
  path: string,
  key: LimitKey,
  value: bigint,
): Promise<void> {
  if ((await client.exists(path)) === null) throw new ShellFailure(`${path} does not exist.`);
  await refuseNested(client, path);
  const limitsPath = `${QUOTA_PATH}${path}/${LIMITS_NAME}`;
  const old = await textOf(client, limitsPath);
  const limits = { ...(old === null ? NO_LIMITS : parseLimits(old)), [key]: value };
  if (old === null) {
    await createParents(client, limitsPath);
    await client.create(limitsPath, formatLimits(limits));
    // Creating this znode makes the server compute the usage and fill it in.
    await client.create(`${QUOTA_PATH}${path}/${STATS_NAME}`, 'count=0,bytes=0');
  } else await client.setData(limitsPath, formatLimits(limits));
  await warnIfExceeded(client, printer, path, limits);
}

/** Servers count a znode only towards the nearest quota, so nested quotas would be wrong. */
async function refuseNested(client: ShellClient, path: string): Promise<void> {
  for (let end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
    const above = path.slice(0, end);
    if ((await client.exists(`${QUOTA_PATH}${above}/${LIMITS_NAME}`)) !== null) {
      throw new ShellFailure(`${path} has a parent ${above} which has a quota`);
    }
  }
  const below = await findBelow(client, `${QUOTA_PATH}${path}`, true);
  if (below !== null) {
    const child = below.slice(QUOTA_PATH.length);
    throw new ShellFailure(`${path} has a child ${child} which has a quota`);
  }
}

/** The first znode below `quotaPath` that has limits; the top itself does not count. */
async function findBelow(
  client: ShellClient,
  quotaPath: string,
  isTop: boolean,
): Promise<string | null> {
  const names = await namesIn(client, quotaPath);
  if (!isTop && names.includes(LIMITS_NAME)) return quotaPath;
  for (const name of names) {
    if (name === LIMITS_NAME || name === STATS_NAME) continue;
    const found = await findBelow(client, childPath(quotaPath, name), false);
    if (found !== null) return found;
  }
  return null;
}

async function warnIfExceeded(
  client: ShellClient,
  printer: Printer,
  path: string,
  limits: QuotaLimits,
): Promise<void> {
  const used = parseLimits((await textOf(client, `${QUOTA_PATH}${path}/${STATS_NAME}`)) ?? '');
  const rows = [
    ['count', used.count, limits.count, limits.countHardLimit],
    ['bytes', used.bytes, limits.bytes, limits.byteHardLimit],
  ] as const;
  for (const [what, usedNow, ...bounds] of rows) {
    if (!bounds.some((bound) => bound >= 0n && bound < usedNow)) continue;
    printer.line(
      `[Warning]: the ${what} quota you create is less than the existing ${what}:${usedNow}`,
    );
  }
}

/** Deletes the limits, the usage and every parent that is left empty. */
async function removeQuota(client: ShellClient, path: string): Promise<void> {
  await client.delete(`${QUOTA_PATH}${path}/${LIMITS_NAME}`);
  await client.delete(`${QUOTA_PATH}${path}/${STATS_NAME}`);
  let quotaPath = `${QUOTA_PATH}${path}`;
  while (quotaPath !== QUOTA_PATH && (await namesIn(client, quotaPath)).length === 0) {
    await client.delete(quotaPath);
    quotaPath = quotaPath.slice(0, quotaPath.lastIndexOf('/'));
  }
}

async function createParents(client: ShellClient, path: string): Promise<void> {
  const start = QUOTA_PATH.length + 1;
  for (let end = path.indexOf('/', start); end > 0; end = path.indexOf('/', end + 1)) {
    await client.create(path.slice(0, end)).catch((error: unknown) => {
      if (!isZooKeeperError(error) || error.code !== 'NODEEXISTS') throw error;
    });
  }
}

async function namesIn(client: ShellClient, path: string): Promise<readonly string[]> {
  return ifThere(
    client.getChildren(path).then(({ children }) => children.toSorted()),
    [],
  );
}

async function textOf(client: ShellClient, path: string): Promise<string | null> {
  const text = client.getData(path).then(({ data }) => Buffer.from(data ?? []).toString('utf8'));
  return ifThere(text, null);
}
