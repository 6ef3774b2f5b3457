/**
 * Scenarios: scripts that run events in a fixed order on a simulated ensemble. Each block has a
 * command, a line `----`, and the expected output. `runScenario` runs the commands and returns the
 * same text with the actual output. Only the faults in the script occur.
 *
 *   ensemble N SID...      starts N voters and waits for a serving leader; the listed servers
 *                          appear to the others as Apache ZooKeeper servers
 *   servers N              creates N stopped voters, and turns off the invariant checks
 *   alone SID              starts the server in standalone mode, for this start only
 *   settle                 waits until all running servers serve the same state
 *   wait MS                advances simulated time
 *   create PATH DATA SID   writes through that server; gives up after the session timeout
 *   set PATH DATA SID
 *   get PATH SID           reads from that server
 *   kill SID | power SID   kills the process, or cuts the power of its host
 *   restart SID...
 *   wipe SID               cuts the power and erases the volume
 *   as-backup SID          stops the process and deletes Zabra's side files, as after a restore
 *   isolate SID | heal     partitions a server from the others; ends all partitions
 *   slow-disk SID MS       sets the duration of the server's disk syncs
 *   state                  prints the status of every server
 *   said SID TEXT          prints whether the server has logged that text
 *   kept SID               lists the old data files that the server kept when its data was replaced
 *
 * Modeled on etcd raft's data-driven tests.
 */

import { GetDataRequest, type Request } from '@zabra/client/session';
import { errorName, utf8Decode, zxidToHex } from '@zabra/protocol';
import { parseKeptName } from '../log/file-names.ts';
import { createRequest, Drill, setRequest } from './drill.test-kit.ts';

const SEPARATOR = '----';

export function runScenario(text: string): string {
  const scenario = new Scenario();
  const blocks = text.trimEnd().split('\n\n');
  const seen = blocks.map((block) => {
    const lines = block.split('\n');
    const asked = lines.slice(0, lines.indexOf(SEPARATOR));
    const outputs = asked.map((line) => (line.startsWith('#') ? '' : scenario.perform(line)));
    const output = outputs.filter((one) => one !== '').join('\n');
    return [...asked, SEPARATOR, ...(output === '' ? [] : [output])].join('\n');
  });
  return `${seen.join('\n\n')}\n`;
}

class Scenario {
  #drill: Drill | null = null;

  /** Executes one command and returns its output. */
  perform(line: string): string {
    const [verb = '', first = '', second = '', third = ''] = line.split(' ');
    switch (verb) {
      case 'ensemble':
        this.#drill = new Drill({
          voterCount: Number(first),
          undeclared: line.split(' ').slice(2).map(Number),
        });
        this.#drill.start();
        return this.#settle();
      case 'servers':
        this.#drill = new Drill({ voterCount: Number(first) });
        this.#drill.dismissCheckers();
        return '';
      case 'alone':
        this.#world.startAlone(Number(first));
        return this.#settle();
      case 'settle':
        return this.#settle();
      case 'wait':
        this.#world.run(Number(first));
        return '';
      case 'create':
        return this.#ask(createRequest(first, second), third);
      case 'set':
        return this.#ask(setRequest(first, second), third);
      case 'get':
        return this.#ask(new GetDataRequest(first), second);
      case 'kill':
        this.#world.server(Number(first)).kill();
        return '';
      case 'power':
        this.#world.server(Number(first)).cutPower();
        return '';
      case 'restart':
        this.#world.start(...line.split(' ').slice(1).map(Number));
        return '';
      case 'wipe':
        this.#world.wipe(Number(first));
        return '';
      case 'as-backup':
        this.#world.leaveAsBackup(Number(first));
        return '';
      case 'isolate':
        this.#world.isolate(Number(first));
        return '';
      case 'heal':
        this.#world.heal();
        return '';
      case 'slow-disk':
        this.#world.setSyncTime(Number(first), Number(second));
        return '';
      case 'said':
        return this.#world.hasSaid(Number(first), line.split(' ').slice(2).join(' '))
          ? 'yes'
          : 'no';
      case 'kept':
        return this.#kept(Number(first));
      case 'state':
        return this.#world.state();
      default:
        throw new Error(`Unknown command "${verb}"`);
    }
  }

  get #world(): Drill {
    if (this.#drill === null) throw new Error('A scenario must begin with "ensemble" or "servers"');
    return this.#drill;
  }

  #kept(sid: number): string {
    const { disk } = this.#world.server(sid);
    const names = [...disk.durableFiles('log').keys(), ...disk.durableFiles('snap').keys()];
    const kept = names.filter((name) => parseKeptName(name) !== null);
    return kept.length === 0 ? 'nothing' : kept.toSorted().join('\n');
  }

  #settle(): string {
    this.#world.settle();
    return this.#world.state();
  }

  /** Sends one request to one server, from a client with its own session. */
  #ask(request: Request, sid: string): string {
    const replied = this.#world.ask(request, Number(sid));
    return replied === null ? 'no answer' : describe(replied);
  }
}

function describe(request: Request): string {
  const { code, zxid } = request;
  const data = request instanceof GetDataRequest ? (request.reply?.data ?? null) : null;
  const text = data === null ? '' : ` "${utf8Decode(data, 0, data.length)}"`;
  return `${errorName(code)}${text} at ${zxidToHex(zxid)}`;
}
