/** A Linux container uses the store with a real etcdctl, and a partition reaches its connection. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { hasEtcd } from '../etcd/etcd-servers.ts';
import { containerBlocker } from './container-blocker.ts';
import { busybox, ImageRoot } from './debian-images.ts';

const folder = '/var/run/secrets/kubernetes.io/serviceaccount/etcd';
const flags = `--endpoints=https://etcd.cluster.local:2379 --cacert=${folder}/ca.crt --cert=${folder}/client.crt --key=${folder}/client.key --command-timeout=2s`;
const script = `while true; do /etcdctl ${flags} put beat x > /dev/null 2>&1 && echo written || echo failed; sleep 0.2; done`;

test.runIf(hasEtcd && busybox !== undefined && containerBlocker() === null)(
  'etcdctl in a container writes only while it can reach the master',
  async () => {
    const options = { masters: 1, nodes: 1, serveEtcd: true, runtime: 'containers', registry: true } as const;
    await using cluster = await Cluster.start(options);
    using root = new ImageRoot().program(execFileSync('which', ['etcdctl'], { encoding: 'utf8' }).trim(), '/etcdctl');
    const { image } = await cluster.pushImage('writer:v1', { directory: root.folder });
    const containers = [{ name: 'writer', image, command: ['sh', '-c', script] }];
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'writer' }, spec: { containers } });
    await cluster.waitFor('pod/writer', 'Ready');
    const lastLines = () => cluster.podLog('pod/writer', { tailLines: 2 });
    await expect.poll(lastLines, { timeout: 60_000 }).toBe('written\nwritten\n');

    // Unlike an isolation, this leaves the name server within reach.
    await cluster.partition(['pod/writer'], ['master-0']);
    await expect.poll(lastLines, { timeout: 60_000 }).toBe('failed\nfailed\n');
    await cluster.heal();
    await expect.poll(lastLines, { timeout: 60_000 }).toBe('written\nwritten\n');
  },
);
