/**
 * SaslLogin holds a client's SASL DIGEST-MD5 credentials and the fixed `digest-uri` value that all
 * ZooKeeper servers use (client-protocol.md 13.6). The protocol package implements the exchange.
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
