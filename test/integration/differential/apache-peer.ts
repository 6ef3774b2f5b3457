/**
 * The Apache servers that Zabra is compared with, named by version. Each is standalone, except that
 * `-follower` means clients connect to a follower. `-plain` means that `zoo.cfg` enables no
 * optional features.
 */

export type ApachePeer = '3.10.0' | '3.9.5' | '3.9.5-follower' | '3.9.5-plain' | '3.8.0';

export const APACHE_PEERS: readonly ApachePeer[] = [
  '3.10.0',
  '3.9.5',
  '3.9.5-follower',
  '3.9.5-plain',
  '3.8.0',
];
