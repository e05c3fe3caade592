/** Pods on threads use the store through etcd's API, with TLS. */
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { testPodEtcd } from '../../support/cases/pod-etcd.ts';

describe('etcd3 in pods', () => testPodEtcd({}));

test('the certificate of pods has no permissions in the Kubernetes API', async () => {
  const folder = temporaryProject({
    'reader.mjs': `import { readFileSync } from 'node:fs';
      import { get } from 'node:https';
      const [ca, cert, key] = ['ca.crt', 'client.crt', 'client.key'].map((name) => readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/etcd/' + name));
      get('https://kubernetes/api/v1/secrets', { ca, cert, key }, ({ statusCode }) => process.exit(statusCode - 400));`,
  });
  const images = { reader: `${folder}/reader.mjs` };
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, serveEtcd: true, runtime: 'worker', images });
  const spec = { restartPolicy: 'Never', containers: [{ name: 'reader', image: 'reader' }] };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'reader' }, spec });
  const { status } = await cluster.waitFor('pod/reader', ({ status }) => status.phase === 'Failed');
  expect(400 + status.containerStatuses[0].state.terminated.exitCode).toBe(403);
});
