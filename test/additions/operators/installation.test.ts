/** What the manifests of an operator say about its place in a cluster. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { hasNeeded, unservedLines } from '../../../src/additions/operators/core/backends.ts';
import { probesOf } from '../../../src/additions/operators/core/container-probes.ts';
import { installationOf, withCertificate } from '../../../src/additions/operators/core/installation.ts';
import { parseManifest } from '../../../src/cluster/options/manifest.ts';

const text = readFileSync('test/support/fixtures/shipped-operator/install.yaml', 'utf8');
const shipped = parseManifest(text);
const files = { 'tls.crt': 'certificate', 'tls.key': 'key', 'ca.crt': 'authority' };

test('the namespace comes from a binding, a sidecar is not the operator, and tests of Helm are left out', () => {
  const hook = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', annotations: { 'helm.sh/hook': 'test' } } };
  const { objects, ...installation } = installationOf([...shipped, hook], 'node');
  expect(installation).toMatchObject({
    namespace: 'sites',
    operator: { container: 'manager' },
    hosts: ['webhook.sites.svc'],
  });
  expect(objects.filter(({ kind }) => ['Deployment', 'Pod'].includes(kind))).toMatchObject([{ spec: { replicas: 0 } }]);
});

test('among several workloads, the name of the program or the user decides', () => {
  const both = [...shipped, ...parseManifest(text.replaceAll('sites', 'backups'), { kinds: ['Deployment'] })];
  expect(installationOf(both, './bin/backups').operator?.workload.metadata.name).toBe('backups');
  expect(installationOf(both, 'node', 'sites/proxy').operator?.container).toBe('proxy');
  expect(() => installationOf(both, 'node')).toThrow(
    'name one with --deployment: sites/proxy, sites/manager, backups/',
  );
  expect(() => installationOf(both, 'node', 'site')).toThrow('no workload site;');
});

test('each workload that an API server calls needs a program', () => {
  const service = { name: 'webhook', namespace: 'sites' };
  const conversion = { webhook: { clientConfig: { service } } };
  const all = [
    ...shipped,
    ...parseManifest(text.replaceAll('sites', 'backups'), { kinds: ['Deployment'] }),
    { apiVersion: 'v1', kind: 'APIService', metadata: { name: 'v1.example.com' }, spec: { service } },
    { apiVersion: 'v1', kind: 'CustomResourceDefinition', metadata: { name: 'a' }, spec: { conversion } },
  ];
  const { unserved } = installationOf(all, 'node', 'backups');
  expect(unservedLines(unserved)).toEqual([expect.stringMatching(/needs the Deployment sites, .*--program 'sites=/)]);
  expect(unserved.map((backend) => hasNeeded(backend, 'example.com', 503, ''))).toEqual([false, true, false]);
  const served = installationOf(all, 'node', undefined, ['sites']);
  expect(served).toMatchObject({ unserved: [], operator: { workload: { metadata: { name: 'backups' } } } });
  expect(served.companions.get('sites')?.container).toBe('manager');
  expect(() => installationOf(all, 'node', undefined, ['site'])).toThrow('their workloads are: sites, backups');
});

test('a probe for another host is not run', () => {
  const container = { name: 'a', livenessProbe: { tcpSocket: { host: 'example.com', port: 80 } } };
  expect(probesOf('sites', container, true)).toMatchObject([{ blocker: 'it names another host, example.com' }]);
});

test.each(['', 'Certificate'])('a webhook gets a certificate, also without the kind %j', (missing) => {
  const installation = installationOf(
    shipped.filter(({ kind }) => kind !== missing),
    'node',
  );
  const { definitions, objects } = withCertificate(installation, files);
  expect(definitions).toMatchObject([{ kind: 'Namespace' }, { metadata: { name: 'serving' }, stringData: files }]);
  expect(objects.at(-1)).toMatchObject({ webhooks: [{ clientConfig: { caBundle: btoa('authority') } }] });
});
