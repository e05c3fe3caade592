/** What a machine learns from the cluster that it joins, and what it is told about wrong credentials. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { joiningStart } from '../../../src/platform/cluster/machines/join.ts';
import { flagsOfToken, type JoinFlags, tokenOfFlags } from '../../../src/platform/cluster/machines/join-token.ts';
import { EtcdServers, hasEtcd } from './etcd-servers.ts';

describe.runIf(hasEtcd)('join', () => {
  let etcd: EtcdServers;
  let cluster: Cluster;
  let server: string;
  let token: string;

  beforeAll(async () => {
    etcd = await EtcdServers.start(1);
    cluster = await Cluster.start({
      nodes: 0,
      runtime: 'worker',
      bind: '127.0.0.2',
      etcd: { endpoints: etcd.endpoints },
    });
    server = cluster.access.machineUrl ?? '';
    token = await cluster.joinToken();
  });

  afterAll(async () => {
    await cluster?.stop();
    await etcd?.[Symbol.asyncDispose]();
  });

  test('uses the runtime of the cluster, unless it has its own', async () => {
    expect((await joiningStart({ server, token })).options.runtime).toBe('worker');
    expect((await joiningStart({ server, token, runtime: 'simulated' })).options.runtime).toBe('simulated');
  });

  const digits = 'a'.repeat(64);
  test.each<[Partial<JoinFlags>, string]>([
    [{ certificateKey: digits }, 'the certificate key is wrong'],
    [{ caCertHash: `sha256:${digits}` }, `not sha256:${digits}`],
    [{ token: 'abcdef.0123456789abcdef' }, 'does not accept the token abcdef: it is wrong, or it has expired'],
  ])('explains a wrong %j', async (wrong, problem) => {
    const joining = joiningStart({ server, token: tokenOfFlags({ ...flagsOfToken(token), ...wrong }) });
    await expect(joining).rejects.toMatchObject({
      name: 'ClusterOptionsError',
      message: expect.stringContaining(problem),
    });
  });
});
