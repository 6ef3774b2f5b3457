/**
 * Checks in a browser that an installed `zabra` serves its console. The server has `/a` = hello.
 *
 *   node installed.js PROGRAM HOST:PORT
 */

import { launchBrowser, openPage } from './browser.ts';
import { ConsoleProcess } from './console-process.ts';

const [program = '', server = ''] = process.argv.slice(2);
const running = await ConsoleProcess.start([server], { program });
const browser = await launchBrowser();
try {
  await (await openPage(browser, running.url, '/tree/a')).getByText('hello').waitFor();
} finally {
  await browser.close();
  await running.stop();
}
