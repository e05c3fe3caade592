/**
 * Goal: `cluster.apply` does what `kubectl apply` does. Method: one cluster gets generated manifests through each of
 * them, both get the same edits by other writers, and their objects must stay equal. PROPERTY_SEED chooses the manifests.
 */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { Random } from '../../../src/base/random.ts';
import { Cluster } from '../../../src/index.ts';
import { findClient, runClient } from '../clients/clients.ts';
import { choose } from '../differential/built-in/options.ts';
import { kubectlBinaries } from './binaries.ts';
import { Kubectl } from './kubectl.ts';

const binary = kubectlBinaries().at(-1);
const helm = findClient('helm');
const seed = Number(process.env['PROPERTY_SEED'] ?? 1);
const copies = 8;
const rounds = 8;
const annotation = 'kubectl.kubernetes.io/last-applied-configuration';

const some = (random, items) => random.shuffle(items).slice(0, random.integer(1, items.length));

/** Helm renders values that are not set as null, or as empty maps and lists. */
const metadata = (random, name) => ({
  name,
  ...choose(random, {
    labels: [0.7, { a: '1' }, { a: '2', b: '1' }, {}, null],
    annotations: [0.6, { note: '<a&b>' }, { other: 'x', note: 'y' }, {}, null],
    finalizers: [0.5, ['example.com/a'], ['example.com/b', 'example.com/a'], []],
    creationTimestamp: [0.2, null],
  }),
});

const container = (random, name) => ({
  name,
  image: random.pick(['a:1', 'a:2']),
  ...choose(random, {
    args: [0.4, ['a'], ['b', 'a'], [], null],
    env: [
      0.7,
      ...[0, 1].map(() => some(random, ['A', 'B', 'C']).map((name) => ({ name, value: random.pick(['1', '2']) }))),
      null,
    ],
    ports: [0.5, some(random, [80, 81, 82]).map((containerPort) => ({ containerPort })), []],
    resources: [0.6, {}, null, { requests: { cpu: 0.5 } }, { limits: { memory: '1Gi' }, requests: { cpu: '1' } }],
  }),
});

const volume = (random, name) => ({
  name,
  ...random.pick([{ emptyDir: {} }, { configMap: { name } }, { secret: { secretName: name } }]),
});

/** Each kind has the rest of a manifest, and the edits of other writers. */
const kinds = {
  'v1 ConfigMap': {
    draw: (random) => choose(random, { data: [0.8, { a: '1' }, { a: '2', b: '' }, { b: null }, {}, null] }),
    edits: [(object) => (object.data = { ...object.data, foreign: 'x', a: 'edited' })],
  },
  'apps/v1 Deployment': {
    draw: (random) => ({
      spec: {
        selector: { matchLabels: { app: 'web' } },
        template: {
          metadata: { labels: { app: 'web' } },
          spec: {
            containers: some(random, ['a', 'b', 'c']).map((name) => container(random, name)),
            ...choose(random, {
              volumes: [0.6, some(random, ['x', 'y']).map((name) => volume(random, name))],
              tolerations: [0.3, [{ operator: 'Exists' }], []],
              nodeSelector: [0.3, { disk: 'ssd' }, {}, null],
            }),
          },
        },
        ...choose(random, {
          replicas: [0.6, 1, 2],
          strategy: [0.6, { type: 'Recreate' }, { type: 'RollingUpdate' }, { rollingUpdate: { maxSurge: 2 } }, {}],
        }),
      },
    }),
    edits: [
      ({ spec }) => spec.template.spec.containers.splice(1, 0, { name: 'sidecar', image: 's' }),
      ({ spec }) => (spec.template.spec.containers[0].env ??= []).unshift({ name: 'FOREIGN', value: 'x' }),
      ({ spec }) => (spec.template.spec.volumes ??= []).push({ name: 'foreign', emptyDir: {} }),
      ({ spec }) => spec.template.spec.containers.reverse(),
      ({ spec }) => (spec.replicas = 7),
    ],
  },
  'v1 Service': {
    draw: (random) => ({
      spec: {
        ports: some(random, [80, 81, 82]).map((port) => ({ name: `${random.pick(['a', 'b'])}${port}`, port })),
        ...choose(random, {
          type: [0.8, 'NodePort', 'NodePort', 'ClusterIP'],
          selector: [0.7, { a: '1' }, { b: '1' }],
        }),
      },
    }),
    edits: [({ spec }) => spec.ports.push({ name: 'foreign', port: 90 })],
  },
  'v1 Pod': {
    draw: (random) => ({
      spec: {
        containers: [{ name: 'a', image: random.pick(['a:1', 'a:2']), ...choose(random, { args: [0.1, ['a']] }) }],
        volumes: [{ name: 'x', emptyDir: {} }],
      },
    }),
    edits: [({ spec }) => (spec.containers[0].image = 'edited')],
  },
  'policy/v1 PodDisruptionBudget': {
    draw: (random) => ({
      spec: { maxUnavailable: 1, selector: { matchLabels: random.pick([{ a: '1' }, { b: '1' }]) } },
    }),
    edits: [({ spec }) => (spec.selector.matchLabels.foreign = 'x')],
  },
  'admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration': {
    draw: (random) => ({
      webhooks: some(random, ['a', 'b']).map((name) => ({
        name: `${name}.example.com`,
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
        clientConfig: { service: { name: random.pick(['a', 'b']), namespace: 'default' } },
      })),
    }),
    edits: [({ webhooks }) => (webhooks[0].clientConfig.caBundle = 'YWJj')],
  },
  'example.com/v1 Widget': {
    draw: (random) => ({
      spec: choose(random, { list: [0.6, [1], [{ name: 'a' }], []], map: [0.7, { a: 1 }, { b: { c: 1 } }, {}, null] }),
    }),
    edits: [({ spec }) => (spec.map = { ...spec.map, foreign: 1 }), ({ spec }) => (spec.list = ['edited'])],
  },
};
const commonEdits = [
  ({ metadata }) => (metadata.finalizers ??= []).push('example.com/foreign'),
  ({ metadata }) => (metadata.labels = { ...metadata.labels, foreign: 'x' }),
  ({ metadata }) => (metadata.annotations = { ...metadata.annotations, foreign: 'x' }),
];

const definition = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { plural: widgets, kind: Widget }
  versions:
    - { name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } } }
---
{ apiVersion: v1, kind: ServiceAccount, metadata: { name: default } }`;

/** A cluster whose objects can be compared. */
class Side {
  /** The values that the server has chosen for each object, in the order in which they appeared. */
  chosen = new Map();
  readonly cluster: Cluster;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  get({ kind, metadata }) {
    return this.cluster.api.get(`${kind.toLowerCase()}/${metadata.name}`).catch(() => null);
  }

  async comparable(manifest) {
    const id = `${manifest.kind}/${manifest.metadata.name}`;
    const chosen = this.chosen.get(id) ?? [];
    this.chosen.set(id, chosen);
    const text = JSON.stringify(await this.get(manifest), (name, value) => {
      if (/^(uid|resourceVersion|creationTimestamp|managedFields|clusterIPs?|status)$/.test(name)) return undefined;
      if (name !== 'nodePort') return value;
      return chosen.includes(value) ? chosen.indexOf(value) : chosen.push(value) - 1;
    });
    return JSON.parse(text.replaceAll(/kube-api-access-\w+/g, 'kube-api-access'));
  }
}

describe.skipIf(binary === undefined)('cluster.apply and kubectl apply', () => {
  let ours: Side;
  let real: Side;
  let kubectl: Kubectl;

  beforeAll(async () => {
    const start = async () =>
      new Side(await Cluster.start({ masters: 1, nodes: 0, controllers: [], apply: definition }));
    [ours, real] = await Promise.all([start(), start()]);
    kubectl = new Kubectl(binary, real.cluster.kubeconfigPath);
    await real.cluster.api.list('widgets');
  });

  afterAll(async () => {
    kubectl?.[Symbol.dispose]();
    await Promise.all([ours?.cluster.stop(), real?.cluster.stop()]);
  });

  /** Resolves with the number of manifests that both have refused. */
  async function applyToBoth(manifests, title) {
    const { stdout, stderr } = await kubectl.run(
      'apply -f -',
      manifests.map((each) => stringify(each, { version: '1.1', aliasDuplicateObjects: false })).join('---\n'),
    );
    let refusals = 0;
    for (const manifest of manifests) {
      const error = await ours.cluster.apply(manifest).then(() => null, String);
      const name = new RegExp(`^${manifest.kind.toLowerCase()}(\\.\\S+)?/${manifest.metadata.name} `, 'm');
      const context = `${title}: ${JSON.stringify(manifest)}`;
      expect(error === null, `${context}\n${error ?? stderr}`).toBe(name.test(stdout));
      expect(await ours.comparable(manifest), context).toEqual(await real.comparable(manifest));
      if (error !== null) refusals += 1;
    }
    return refusals;
  }

  test('give the same objects for sequences of manifests and edits', async () => {
    const random = new Random(seed);
    const subjects = Object.entries(kinds).flatMap(([type, { draw, edits }]) => {
      const [apiVersion, kind] = type.split(' ');
      return Array.from({ length: copies }, (_, index) => {
        const next = () => ({ apiVersion, kind, metadata: metadata(random, `o${index}`), ...draw(random) });
        return { next, manifest: next(), edits: [...edits, ...commonEdits], isOld: index % 4 === 0 };
      });
    });
    // Release 0.4.0 recorded a manifest as it was given.
    for (const { manifest } of subjects.filter(({ isOld }) => isOld)) {
      const annotations = { ...manifest.metadata.annotations, [annotation]: `${JSON.stringify(manifest)}\n` };
      for (const { cluster } of [ours, real])
        await cluster.api.create({ ...manifest, metadata: { ...manifest.metadata, annotations } });
    }
    let refusals = 0;
    for (let round = 0; round < rounds; round += 1) {
      for (const subject of subjects) if (random.chance(0.7)) subject.manifest = subject.next();
      refusals += await applyToBoth(
        subjects.map(({ manifest }) => manifest),
        `seed ${seed}, round ${round}`,
      );
      for (const { manifest, edits } of subjects.filter(() => random.chance(0.6))) {
        const edit = random.pick(edits);
        for (const side of [ours, real]) {
          const object = await side.get(manifest);
          if (object === null) continue;
          edit(object);
          // The second sidecar of one name is refused on both sides.
          await side.cluster.api.update(object).catch(() => {});
        }
      }
    }
    expect(refusals).toBeLessThan((subjects.length * rounds) / 5);
  }, 300_000);

  test.skipIf(helm === null)('give the same objects for the output of helm template', async () => {
    for (const values of ['replicas=1', 'replicas=2,state=closed', 'replicas=1']) {
      const command = ['template', 'shop', './chart', '--no-hooks', '--set', values];
      const text = (await runClient(join(helm, 'bin/helm'), command, {})).join('\n');
      await kubectl.ok('apply -f -', text);
      const applied = await ours.cluster.apply(text);
      expect(applied.length).toBeGreaterThan(1);
      for (const { object } of applied) expect(await ours.comparable(object)).toEqual(await real.comparable(object));
      // Each tool finds nothing to do after the other.
      expect((await real.cluster.apply(text)).filter(({ change }) => change !== 'unchanged')).toEqual([]);
    }
  });
});
