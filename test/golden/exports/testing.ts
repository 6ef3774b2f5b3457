import type * as c from '@zabra/client';
import * as t from 'zabra/testing';
import type { All, Has, Same } from '../../local/exports/kept.ts';

export const values: readonly unknown[] = [
  t.startServers satisfies (options?: t.TestServerOptions) => Promise<t.TestServers>,
];

export type Types = All<{
  TestServerOptions: Same<t.TestServerOptions, { readonly count?: number | undefined; readonly config?: readonly string[] | undefined; readonly snapshot?: string | undefined; readonly log?: ((line: string) => void) | undefined }>,
  TestServers: Has<t.TestServers, AsyncDisposable & { readonly connectString: string; readonly leader: number; readonly ready: () => Promise<void>; readonly kill: (member: number) => Promise<void>; readonly start: (member: number) => Promise<void>; readonly cut: (member: number) => void; readonly mend: (member: number) => void; readonly advance: (ms: number) => Promise<void>; readonly expire: (client: Pick<c.ZooKeeperClient, 'sessionId' | 'sessionPassword'>) => Promise<void>; readonly stop: () => Promise<void> }>,
}>;
