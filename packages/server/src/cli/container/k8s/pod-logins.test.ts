/** Tests the zoo.cfg lines that a pod adds for its logins. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { withLoginLines } from './pod-logins.ts';

it("adds the SASL provider beside the operator's providers", () => {
  const variables = { ZOO_ENABLE_AUTH: 'yes', ZOO_SERVER_USERS: 'a', ZOO_SERVER_PASSWORDS: 'b' };
  const text = withLoginLines('authProvider.1=Other\n', variables);
  assert.match(text, /^authProvider\.sasl=.*SASLAuthenticationProvider$/m);
  assert.match(text, /^authProvider\.1=Other$/m);
});
