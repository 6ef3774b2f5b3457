/** Small logging configurations for tests, each in a temporary working directory. */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { afterEach, beforeEach } from 'node:test';
import type { LogEvent, LogLevel } from '../../peer/api/ready.ts';
import { LogFixture } from './log-fixture.test-kit.ts';

export const AUDIT = 'org.apache.zookeeper.audit.Slf4jAuditLogger';
export const CORE = 'ch.qos.logback.core';
export const ENCODER = '<encoder><pattern>%m%n</pattern></encoder>';
/** Noon, local time. */
export const START_MS = new Date(2031, 4, 20, 12).getTime();

/** Runs each test in an empty directory, with its configuration in the parent directory. */
export function useWorkingDirectory(): void {
  let home = '';
  beforeEach(() => {
    home = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-log-'));
    fs.mkdirSync(path.join(home, 'logged'));
    process.chdir(path.join(home, 'logged'));
  });
  afterEach(() => {
    process.chdir(os.tmpdir());
    fs.rmSync(home, { recursive: true });
  });
}

/** Writes XML as a `logback.xml`, and anything else as a `log4j.properties`. */
export function configurationFile(content: string | Buffer): string {
  const file = path.resolve(content.includes('<') ? '../logback.xml' : '../log4j.properties');
  fs.writeFileSync(file, content);
  return file;
}

export function fixtureOf(
  content: string | Buffer,
  properties: Readonly<Record<string, string>> = {},
  startMs = START_MS,
): LogFixture {
  return new LogFixture(configurationFile(content), properties, startMs);
}

/** A logback configuration whose root logger has one appender, `A`. */
export function logback(className: string, body: string, more = ''): string {
  return `<configuration>${more}<appender name="A" class="${CORE}.${className}">${body}</appender>
    <root level="INFO"><appender-ref ref="A"/></root></configuration>`;
}

/** A rolling appender that writes `a.log`. */
export function rolling(policy: string, names: string, options = '', beside = ''): string {
  const body = `<file>a.log</file>${ENCODER}${beside}
    <rollingPolicy class="${CORE}.rolling.${policy}RollingPolicy">
      <fileNamePattern>${names}</fileNamePattern>${options}</rollingPolicy>`;
  return logback('rolling.RollingFileAppender', body);
}

export function bySize(size: string): string {
  return `<triggeringPolicy class="${CORE}.rolling.SizeBasedTriggeringPolicy">
    <maxFileSize>${size}</maxFileSize></triggeringPolicy>`;
}

/** A log4j configuration with one root appender, `A`. Options have the form `File=a.log`. */
export function log4j(className: string, ...options: string[]): string {
  const keys = ['layout=org.apache.log4j.PatternLayout', ...options];
  const head = `log4j.rootLogger=INFO, A\nlog4j.appender.A=org.apache.log4j.${className}\n`;
  return head + keys.map((key) => `log4j.appender.A.${key}\n`).join('');
}

export function event(message: string, level: LogLevel = 'info', source = 'Leader'): LogEvent {
  return { level, thread: 'main', source, message };
}

export function audit(message: string): LogEvent {
  return event(message, 'info', 'Slf4jAuditLogger');
}
