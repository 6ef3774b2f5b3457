/**
 * Reads a `logback.xml`, the logging configuration of ZooKeeper since 3.8. As in logback 1.3,
 * includes and variables are processed first, in file order, and the loggers are processed next. An
 * appender is processed only if a logger refers to it.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { orElse } from './attempt.ts';
import { dateFormatter } from './date-format.ts';
import { type ElementScope, LogElement, type LogSurroundings } from './log-element.ts';
import {
  DEFAULT_LOG_PLAN,
  type LoggerPlan,
  type LogPlan,
  ROOT_LOGGER,
  unreadableText,
} from './log-plan.ts';
import { LogbackAppenders } from './logback-appenders.ts';
import { flagOf } from './parse-rules.ts';
import { parseProperties, readPropertiesText } from './properties-file.ts';
import { readXmlFile } from './xml-file.ts';

const INCLUDES_MAX = 100;
const LOGGER_CHILDREN: ReadonlySet<string> = new Set(['level', 'appender-ref']);
const PROPERTY_NAMES = ['property', 'variable', 'substitutionproperty'];
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', f: '\f' };

/** Throws an Error if the file cannot be read or is not a logback configuration. */
export function logbackPlan(file: string, surroundings: LogSurroundings): LogPlan {
  return new LogbackFile(file, surroundings).plan();
}

class LogbackFile {
  readonly #file: string;
  readonly #surroundings: LogSurroundings;
  readonly #warnings = new Set<string>();
  readonly #faults: string[] = [];
  readonly #variables = {
    local: new Map<string, string>(),
    context: new Map([
      ['HOSTNAME', os.hostname()],
      ['CONTEXT_NAME', 'default'],
    ]),
    system: new Map<string, string>(),
  };
  readonly #scope: ElementScope = {
    lookup: (name) => this.#lookup(name),
    undefinedAs: (name) => `${name}_IS_UNDEFINED`,
    warn: (message) => void this.#warnings.add(message),
  };
  readonly #documents: LogElement[] = [];
  readonly #loggerElements: LogElement[] = [];
  readonly #appenders: LogbackAppenders;

  constructor(file: string, surroundings: LogSurroundings) {
    this.#file = file;
    this.#surroundings = surroundings;
    this.#appenders = new LogbackAppenders(surroundings.zone, this.#scope.lookup, (appender) =>
      this.#readNestedProperties(appender),
    );
  }

  plan(): LogPlan {
    const top = this.#readDocument([path.resolve(this.#file)], 'configuration');
    for (const name of ['debug', 'scan', 'packagingData']) {
      if (flagOf(top.attribute(name) ?? '') !== true) continue;
      const advice = name === 'scan' ? '; restart the server to apply changes' : '';
      top.warn(`the attribute "${name}" is ignored${advice}`);
    }
    top.attribute('scanPeriod');
    const loggers = new Map(DEFAULT_LOG_PLAN.loggers);
    for (const element of this.#loggerElements) this.#readLogger(element, loggers);
    for (const document of this.#documents) document.reportUnread();
    return { ...DEFAULT_LOG_PLAN, loggers, warnings: [...this.#warnings], faults: this.#faults };
  }

  #read<T>(file: string, read: (file: string) => T): T {
    try {
      return read(file);
    } catch (error) {
      this.#faults.push(unreadableText(file, error as Error));
      throw error;
    }
  }

  #lookup(name: string): string | undefined {
    const { local, context, system } = this.#variables;
    const { property, builtIn, environment } = this.#surroundings;
    const own = local.get(name) ?? context.get(name) ?? system.get(name);
    if (own !== undefined && own !== (property(name) ?? own)) {
      this.#warnings.add(
        `Logging configuration: the system property "${name}" is ignored, because ` +
          `"${this.#file}" sets it. To use the property, write "\${${name}:-default}" in that file`,
      );
    }
    return own ?? property(name) ?? builtIn(name) ?? environment(name);
  }

  /** `chain` is the file to read, followed by those that include it. */
  #readDocument(chain: readonly string[], topName: string): LogElement {
    const top = new LogElement(this.#read(chain[0] ?? '', readXmlFile), this.#scope);
    if (top.raw.name !== topName && top.raw.name !== 'configuration') {
      throw new Error(`the top-level element is <${top.raw.name}>, expected <${topName}>`);
    }
    this.#documents.push(top);
    readEach(top.children(), (element) => this.#readElement(element, chain));
    return top;
  }

  #readElement(element: LogElement, chain: readonly string[]): void {
    if (PROPERTY_NAMES.includes(element.raw.name)) return this.#readProperty(element);
    switch (element.raw.name) {
      case 'timestamp': {
        const pattern = required(element, 'datePattern');
        const { zone, nowMs } = this.#surroundings;
        const text = dateFormatter({ library: 'logback', pattern, zone })(nowMs);
        element.attribute('timeReference');
        return void this.#variablesOf(element).set(required(element, 'key'), text);
      }
      case 'contextname':
        return void this.#variables.context.set('CONTEXT_NAME', element.text);
      case 'import':
        return this.#appenders.importClass(required(element, 'class'));
      case 'include':
        return this.#include(element, chain);
      case 'appender':
        return this.#appenders.declare(required(element, 'name'), element);
      case 'root':
      case 'logger':
        return void this.#loggerElements.push(element);
      case 'shutdownhook':
        // Pending lines are always written before the process exits.
        return element.close();
      default:
        return element.ignore();
    }
  }

  #variablesOf(element: LogElement): Map<string, string> {
    const scope = element.attribute('scope')?.toLowerCase();
    return this.#variables[scope === 'context' || scope === 'system' ? scope : 'local'];
  }

  #readProperty(element: LogElement): void {
    const variables = this.#variablesOf(element);
    const file = this.#fileOf(element);
    if (file !== undefined) {
      const entries = parseProperties(this.#read(file, readPropertiesText));
      for (const [name, value] of entries) variables.set(name, value);
      return;
    }
    const value = required(element, 'value').replace(/\\([nrtf\\"'])/g, (_, sign: string) => {
      return ESCAPES[sign] ?? sign;
    });
    variables.set(required(element, 'name'), value);
  }

  /** Properties are global, even if they are declared inside another element. */
  #readNestedProperties(parent: LogElement): void {
    readEach(parent.descendants(PROPERTY_NAMES), (element) => this.#readProperty(element));
  }

  #include(element: LogElement, chain: readonly string[]): void {
    const isOptional = flagOf(element.attribute('optional') ?? '') === true;
    const file = this.#fileOf(element);
    if (file === undefined) throw new Error('expected the attribute "file", "resource" or "url"');
    if (isOptional && !fs.existsSync(file)) return;
    if (chain.includes(file)) throw new Error(`"${file}" includes itself`);
    if (this.#documents.length > INCLUDES_MAX)
      throw new Error(`more than ${INCLUDES_MAX} includes`);
    this.#readDocument([file, ...chain], 'included');
  }

  /** ZooKeeper's class path starts with the directory of its configuration. */
  #fileOf(element: LogElement): string | undefined {
    const resource = element.attribute('resource');
    if (resource !== undefined) return path.resolve(path.dirname(this.#file), `./${resource}`);
    const url = element.attribute('url');
    if (url?.startsWith('file:') === false) throw new Error('only "file:" URLs are supported');
    const file = url === undefined ? element.attribute('file') : pathOfUrl(url);
    return file === undefined ? undefined : path.resolve(file);
  }

  #readLogger(element: LogElement, loggers: Map<string, LoggerPlan>): void {
    const name = loggerName(element);
    if (name === undefined) return element.ignore('it has no name');
    this.#readNestedProperties(element);
    const before = loggers.get(name) ?? { level: null, isAdditive: true, appenders: [] };
    const child = element.child('level');
    if (child?.attribute('value') === undefined) child?.ignore('it has no value attribute');
    const word = child?.attribute('value') ?? element.attribute('level') ?? '';
    const inherits = name !== ROOT_LOGGER && /^(?:inherited|null)$/i.test(word);
    let level = inherits ? null : before.level;
    if (word !== '' && !inherits) level = element.logbackLevel(word);
    const additivity = element.attribute('additivity') ?? String(before.isAdditive);
    if (flagOf(additivity) === undefined) {
      element.warn(`additivity is "${additivity}", expected true or false; using true`);
    }
    const appenders = new Set([...before.appenders, ...this.#appenders.referredToBy(element)]);
    // An ignored element, such as <if>, may refer to appenders: the events must not be discarded.
    const isKnown = (one: string) => LOGGER_CHILDREN.has(one) || PROPERTY_NAMES.includes(one);
    if (element.raw.children.some((one) => !isKnown(one.name))) appenders.add(null);
    loggers.set(name, { level, isAdditive: flagOf(additivity) ?? true, appenders: [...appenders] });
  }
}

/** The path of a `file:` URL; any other text is returned unchanged. */
export function pathOfUrl(url: string): string {
  const file = url.replace(/^file:(?:\/\/(?:localhost)?(?=\/))?/, '');
  return file === url || fs.existsSync(file) ? file : orElse(file, () => decodeURI(file));
}

/** An element that cannot be read is ignored with a warning. */
function readEach(elements: readonly LogElement[], read: (element: LogElement) => void): void {
  for (const element of elements) {
    try {
      read(element);
    } catch (error) {
      element.ignore((error as Error).message);
    }
  }
}

function loggerName(element: LogElement): string | undefined {
  const name = element.raw.name === 'root' ? 'root' : element.attribute('name') || undefined;
  return name?.toLowerCase() === 'root' ? ROOT_LOGGER : name;
}

function required(element: LogElement, name: string): string {
  const value = element.attribute(name);
  if (value === undefined) throw new Error(`the attribute "${name}" is missing`);
  return value;
}
