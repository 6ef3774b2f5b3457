/**
 * `zabra word`: sends a four-letter word to a server and prints the reply, so that netcat is not
 * needed. With `--secure`, it uses TLS with the key stores that CLIENT_JVMFLAGS names.
 */

import process from 'node:process';
import { parseHostPort } from '@zabra/protocol';
import { askWord } from '../remote/four-letter-word.ts';
import { wordTls } from '../remote/session.ts';
import { EXIT_FAILED, EXIT_INVALID, endWith } from './terminal/exit.ts';

const ASK_MS_MAX = 5000;
/** The reply to this word is empty until the server has recorded a digest (operations.md 1). */
const MAY_BE_EMPTY = 'hash';

export async function runWord(word: string, address: string, isSecure: boolean): Promise<void> {
  const at = parseHostPort(address);
  if (word.length !== 4 || at === null) {
    process.stderr.write('Usage: zabra word <four letters> <host:port>\n');
    process.exit(EXIT_INVALID);
  }
  await endWith(EXIT_FAILED, async () => {
    const tls = wordTls(isSecure);
    const reply = await askWord(at.host, at.port, word, ASK_MS_MAX, tls);
    if (reply === '' && word !== MAY_BE_EMPTY) {
      const hint = isSecure ? '' : ', and use --secure if this is a TLS port';
      throw new Error(`${address} sent an empty reply to "${word}". Check the word${hint}`);
    }
    process.stdout.write(reply);
  });
}
