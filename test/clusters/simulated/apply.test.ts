/** `cluster.apply` and Events without outside programs. external/kubectl/apply.test.ts compares with kubectl. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

const simulated = { seed: 1 };
const object = (kind, name, rest, apiVersion = 'v1') => ({ apiVersion, kind, metadata: { name }, ...rest });
const quota = (hard) => object('ResourceQuota', 'limits', { spec: { hard } });
const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'main', image: 'web' }] } };
const workload = (kind, replicas) =>
  object(kind, 'web', { spec: { replicas, selector: { matchLabels: { app: 'web' } }, template } }, 'apps/v1');

test('apply keeps what others have added, and tells ports with one number apart', async () => {
  await using cluster = await Cluster.start({ nodes: 0, simulated });
  await cluster.apply(workload('Deployment', 0));
  const sidecar = { spec: { template: { spec: { containers: [{ name: 'sidecar', image: 'proxy' }] } } } };
  await cluster.api.patch('deployment/web', sidecar, { type: 'strategic' });
  const [{ object: deployment }] = await cluster.apply(workload('Deployment', 0));
  expect(deployment.spec.template.spec.containers.map(({ name }) => name).sort()).toEqual(['main', 'sidecar']);

  for (const [protocols, change] of [
    [['TCP'], 'created'],
    [['TCP', 'UDP'], 'configured'],
    [['TCP', 'UDP'], 'unchanged'],
    [['UDP'], 'configured'],
  ]) {
    const ports = protocols.map((protocol) => ({ name: protocol.toLowerCase(), port: 53, protocol }));
    const applied = await cluster.apply(object('Service', 'dns', { spec: { ports } }));
    expect(applied).toMatchObject([{ change, object: { spec: { ports } } }]);
  }
});

test('manifests can follow a ResourceQuota that counts them', async () => {
  const service = (name) => object('Service', name, { spec: { ports: [{ port: 80 }] } });
  await using cluster = await Cluster.start({ nodes: 0, apply: [quota({ services: '2' }), service('a')], simulated });
  await expect(cluster.apply(service('b'))).rejects.toThrow('exceeded quota');
  await cluster.apply([quota({ services: '3' }), service('b')]);
});

test('Events report the requests of a controller that succeed and those that fail, even after a deletion', async () => {
  await using cluster = await Cluster.start({ nodes: 0, apply: quota({ pods: '30' }), simulated });
  const events = async () =>
    (await cluster.api.list('events', { namespace: 'default' })).filter(
      ({ involvedObject }) => involvedObject.name === 'web',
    );
  const reasons = async () => [...new Set((await events()).map(({ reason }) => reason))].sort();
  await cluster.apply(workload('ReplicaSet', 40));
  await cluster.sleep(5_000);
  expect(await reasons()).toEqual(['FailedCreate', 'SuccessfulCreate']);
  for (const { metadata } of await events()) await cluster.api.delete(`event/${metadata.name}`);
  await cluster.sleep(60_000);
  expect(await reasons()).toEqual(['FailedCreate']);
});

test('apply removes fields of an object that outgrows the annotation of kubectl, and of one that shrinks', async () => {
  await using cluster = await Cluster.start({ nodes: 0, controllers: [], simulated });
  const large = 'é'.repeat(140_000);
  for (const [values, change] of [
    [{ a: large, b: '1' }, 'created'],
    [{ a: large, b: '1' }, 'unchanged'],
    [{ a: large, c: '1' }, 'configured'],
    [{ d: '1', e: '1' }, 'configured'],
    [{ a: large, d: '1' }, 'configured'],
    [{ a: large }, 'configured'],
  ]) {
    const env = Object.entries(values).map(([name, value]) => ({ name, value }));
    const wanted = structuredClone(workload('Deployment', 0));
    wanted.spec.template.spec.containers[0].env = env;
    const [map, deployment] = await cluster.apply([object('ConfigMap', 'web', { data: values }), wanted]);
    expect([map.change, deployment.change]).toEqual([change, change]);
    expect([map.object.data, deployment.object.spec.template.spec.containers[0].env]).toEqual([values, env]);
    expect(Object.keys(map.object.metadata.annotations)).toHaveLength(1);
  }
});

test('an error names the object and its file, and keeps the status', async () => {
  await using cluster = await Cluster.start({ nodes: 0, controllers: [], simulated });
  const folder = mkdtempSync(join(tmpdir(), 'apply-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'b.json');
  for (const kind of ['ConfigMap', 'Unknown']) {
    writeFileSync(file, JSON.stringify(object(kind, 'culprit', { data: { port: 8080 } })));
    const { message, status } = await cluster.apply(folder).catch((error) => error);
    expect(message.split('\n')[0]).toBe(`cannot apply ${kind} culprit of ${file}: ${status.message}`);
  }
});

test('unknown kinds are reported together, after the other objects, and can be left out', async () => {
  await using cluster = await Cluster.start({ nodes: 0, controllers: [], simulated });
  const objects = [object('Monitor', 'a'), object('Probe', 'b'), object('ConfigMap', 'c')];
  await expect(cluster.apply(objects)).rejects.toThrow(/Monitor a.*\n.*Probe b.*\n.*skipKinds: \['Monitor', 'Probe'\]/);
  expect(await cluster.apply(objects, { skipKinds: ['Monitor', 'Probe'] })).toMatchObject([{ change: 'unchanged' }]);
});

test('a refusal names the mistake in the manifest', async () => {
  await using cluster = await Cluster.start({ nodes: 0, controllers: [], simulated });
  const pod = (container) =>
    object('Pod', 'web', { spec: { containers: [{ name: 'main', image: 'web', ...container }] } });
  for (const [manifest, message] of [
    [pod({ livenessprobe: {} }), /unknown field "spec.containers\[0\].livenessprobe". Correct/],
    [pod({ resources: { limits: { memory: '1GB' } } }), /spec.containers\[0\].resources.limits.memory is "1GB": write/],
    [object('Deploymnt', 'web', {}, 'apps/v1'), /Did you mean "Deployment"\?$/],
    [object('CONFIGMAP', 'web'), /Did you mean "ConfigMap"\?$/],
    [`${JSON.stringify(pod({}))}\n---\n# the settings\napiVersion: v1\n`, /document 2 at line 4 has no kind$/],
  ])
    await expect(cluster.apply(manifest)).rejects.toThrow(message);
  await cluster.apply(pod({}));
  await expect(cluster.apply(pod({ livenessprobe: {} }))).rejects.toThrow(
    /^cannot apply [^:]+: strict decoding error: unknown field "spec.containers\[0\].livenessprobe". Correct/,
  );
});

test('an object that was exported from one cluster can be applied to another', async () => {
  await using source = await Cluster.start({ nodes: 0, simulated });
  await using target = await Cluster.start({ nodes: 0, simulated: { seed: 2 } });
  await source.apply([workload('Deployment', 0), object('ConfigMap', 'settings', { data: { a: '1' } })]);
  const items = [await source.api.get('deployment/web'), await source.api.get('configmap/settings')];
  const applied = await target.apply({ apiVersion: 'v1', kind: 'List', items });
  expect(applied).toMatchObject([{ change: 'created' }, { change: 'created', object: { data: { a: '1' } } }]);

  // As with kubectl, the version is still a precondition for an object that exists.
  await source.api.patch('configmap/settings', { data: { a: '2' } });
  await expect(source.apply(items[1])).rejects.toMatchObject({ status: { reason: 'Conflict' } });
});
