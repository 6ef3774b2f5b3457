/**
 * SaslLogin: who a client claims to be by SASL DIGEST-MD5, with the digest-uri of every ZooKeeper
 * server (client-protocol.md 13.6). The exchange is the protocol's.
 */

import { assert, type DigestHashes, DigestLogin } from '@zabra/protocol';
import { convert, SECRET_TEXT, TEXT } from './value-rules.ts';

const DIGEST_URI = 'zookeeper/zk-sasl-md5';

export class SaslLogin extends DigestLogin {
  constructor(userName: string, password: string, hashes: DigestHashes) {
    const fault =
      TEXT(userName, 'userName') || SECRET_TEXT(convert(SECRET_TEXT, password), 'password');
    assert(fault === '', `Cannot log in by SASL: ${fault}`);
    super(userName, password, DIGEST_URI, hashes);
  }
}
