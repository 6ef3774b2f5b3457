/**
 * Reports: asks the fuzzed server for its four-letter words, AdminServer commands and Prometheus
 * metrics, and reads its log and audit lines. Each must have its form (`report-forms`).
 */

import { MetricsText } from '#server/admin/metrics-text.js';
import { AUDIT_SOURCE } from '#server/peer/clients/audit-log.js';
import { ADMIN_COMMANDS } from '#server/peer/view/admin-commands.js';
import { jsonText } from '#server/peer/view/json-text.js';
import type { Fixture } from './fixture.ts';
import { expectThat } from './finding.ts';
import * as forms from './report-forms.ts';

/** The four-letter words and AdminServer commands that list clients' watches and ephemerals. */
const LISTS: readonly string[] = ['dump', 'wchc', 'wchp'];
const WORLD = { properties: new Map(), configText: null, snapshotTime: () => 0 };

export class Reports {
  readonly #fixture: Fixture;
  #metrics: MetricsText | null = null;

  constructor(fixture: Fixture) {
    this.#fixture = fixture;
    fixture.onEvent = ({ source, message }) => {
      if (source === AUDIT_SOURCE) forms.expectAuditLine(message);
      else forms.expectLogMessage(message);
    };
  }

  /** Call while the fuzzed clients are connected: their watches end with their connections. */
  expectLists(): void {
    this.#expect(LISTS, LISTS);
  }

  expectAll(): void {
    this.#expect([...forms.WORD_LINES.keys()], ADMIN_COMMANDS);
  }

  async expectPrometheus(): Promise<void> {
    this.#metrics ??= new MetricsText(this.#fixture.peer, 0, '3.9');
    forms.expectPrometheus(await this.#metrics.read());
  }

  #expect(words: readonly string[], commands: readonly string[]): void {
    const fixture = this.#fixture;
    const asked = words.map((word) => {
      const [client, chunks] = [fixture.connect(), [] as Uint8Array[]];
      client.onBytes = (bytes) => void chunks.push(bytes);
      client.feed(Buffer.from(word));
      return { word, client, chunks };
    });
    fixture.run();
    for (const { word, client, chunks } of asked) {
      expectThat(client.closed === 'gently', () => `The answer to ${word} does not end`);
      forms.expectWord(word, Buffer.concat(chunks).toString());
    }
    for (const command of commands) {
      const json = fixture.peer.admin.answer(
        command,
        { parameters: new Map(), reader: 'privileged' },
        WORLD,
      );
      forms.expectJson(command, [...jsonText(json)].join(''));
    }
  }
}
