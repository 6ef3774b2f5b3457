/** Runs the tests of `zabra tree rm` against an Apache server. */

import { checkRemoving } from '#server/cli/tree/removing.test-kit.js';
import { TestEnsemble } from '../process/ensemble.ts';

checkRemoving(async () => {
  const ensemble = await TestEnsemble.create({ kinds: ['apache-3.9.5'] });
  await ensemble.start();
  return { connectString: ensemble.connectString, stop: () => ensemble.end() };
});
