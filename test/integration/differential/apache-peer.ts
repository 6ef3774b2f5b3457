/**
 * The servers of Apache that we are compared with: by version, standing alone unless the name says
 * that clients speak to a member that follows, or to a server whose `zoo.cfg` asks for nothing.
 */

export type ApachePeer = '3.10.0' | '3.9.5' | '3.9.5-follower' | '3.9.5-plain' | '3.8.0';

export const APACHE_PEERS: readonly ApachePeer[] = [
  '3.10.0',
  '3.9.5',
  '3.9.5-follower',
  '3.9.5-plain',
  '3.8.0',
];
