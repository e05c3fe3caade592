/** The API of the store and its locks with a real etcd, which thereby also judges the expectations of the cases. */
import { afterAll, beforeAll, describe } from 'vitest';
import { testStoreApi } from '../../support/cases/store-api.ts';
import { EtcdServers, hasEtcd } from './etcd-servers.ts';

describe.skipIf(!hasEtcd)('a cluster on an etcd', () => {
  let etcd: EtcdServers;
  beforeAll(async () => {
    etcd = await EtcdServers.start(3);
  });
  afterAll(() => etcd?.[Symbol.asyncDispose]());

  testStoreApi(() => ({ etcd: { endpoints: etcd.endpoints } }));
});
