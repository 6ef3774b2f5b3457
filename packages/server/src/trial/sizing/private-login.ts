/**
 * PrivateLogin: a generated password that closes the client and member ports of the local servers.
 * They hold a copy of the operator's tree, and other users of the machine can reach their ports.
 */

import { randomBytes } from 'node:crypto';
import { DigestLogin } from '@zabra/protocol';
import { nodeHashes } from '../../io/hashes.ts';

const USER = 'trial';
const PASSWORD_BYTES = 24;
const MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule required';

export const JAAS_FILE = 'jaas.conf';
/** Apache offers DIGEST-MD5 only outside its FIPS mode. */
export const LOGIN_FLAGS = [
  `-Djava.security.auth.login.config=${JAAS_FILE}`,
  '-Dzookeeper.fips-mode=false',
];
export const LOGIN_SETTINGS = [
  'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
  'sessionRequireClientSASLAuth=true',
  'quorum.auth.enableSasl=true',
  'quorum.auth.learnerRequireSasl=true',
  'quorum.auth.serverRequireSasl=true',
];

export class PrivateLogin {
  readonly #password = randomBytes(PASSWORD_BYTES).toString('hex');
  readonly client = new DigestLogin(USER, this.#password, 'zookeeper/zk-sasl-md5', nodeHashes);

  get jaasText(): string {
    const users = `{ ${MODULE} user_${USER}="${this.#password}"; };`;
    const own = `{ ${MODULE} username="${USER}" password="${this.#password}"; };`;
    return `Server ${users}\nQuorumServer ${users}\nQuorumLearner ${own}\n`;
  }
}
