/**
 * Objects that an earlier version has accepted and that the current rules refuse. They can be changed and deleted, but
 * no change can add a fault. Method: a valid object is damaged in the store.
 */
import { expect, test } from 'vitest';
import type { ResourceRequest } from '../../../src/kubernetes/protocol/apiserver.ts';
import { age } from './aged-object.ts';
import { type Answer, type Ask, Harness, resourceRequest, type Tree } from './harness.ts';

const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } };
const workload = { selector: { matchLabels: { a: 'b' } }, template };
const backend = { service: { name: 'web', port: { number: 80 } } };
const rule = { host: 'a.example.com', http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } };
const hook = {
  name: 'hook.example.com',
  clientConfig: { url: 'https://127.0.0.1:1/' },
  sideEffects: 'None',
  admissionReviewVersions: ['v1'],
};

interface Case {
  readonly path: string;
  readonly key: string;
  readonly body: object;
  readonly damage: (object: Tree) => void;
}

const cases: Readonly<Record<string, Case>> = {
  'a StatefulSet': {
    path: 'apps/v1/default/statefulsets',
    key: 'apps/statefulsets/default/a',
    body: { spec: { ...workload, serviceName: 'a' } },
    damage: ({ spec }) => {
      spec.template.spec.containers[0].ports = [{ containerPort: 0 }];
      spec.podManagementPolicy = 'Sometimes';
    },
  },
  'a Deployment': {
    path: 'apps/v1/default/deployments',
    key: 'apps/deployments/default/a',
    body: { spec: workload },
    damage: ({ spec }) => {
      spec.template.spec.containers[0].imagePullPolicy = 'Later';
      spec.selector.matchLabels.a = 'c';
    },
  },
  'an Ingress': {
    path: 'networking.k8s.io/v1/default/ingresses',
    key: 'networking.k8s.io/ingresses/default/a',
    body: { spec: { rules: [rule] } },
    damage: ({ spec }) => {
      spec.rules[0].host = 'A_B';
    },
  },
  'a NetworkPolicy': {
    path: 'networking.k8s.io/v1/default/networkpolicies',
    key: 'networking.k8s.io/networkpolicies/default/a',
    body: { spec: { podSelector: {}, ingress: [{ ports: [{ port: 80 }] }] } },
    damage: ({ spec }) => {
      spec.ingress[0].ports[0].port = 0;
    },
  },
  'a webhook configuration': {
    path: 'admissionregistration.k8s.io/v1/-/validatingwebhookconfigurations',
    key: 'admissionregistration.k8s.io/validatingwebhookconfigurations/a',
    body: { webhooks: [hook] },
    damage: ({ webhooks }) => {
      webhooks[0].name = 'hook';
    },
  },
  'a pod with wrong metadata': {
    path: 'core/v1/default/pods',
    key: 'pods/default/a',
    body: { spec: template.spec },
    damage: ({ metadata, spec }) => {
      metadata.labels = { 'a b': 'c d' };
      spec.containers[0].name = 'C';
    },
  },
  'Endpoints that lead to this machine': {
    path: 'core/v1/default/endpoints',
    key: 'endpoints/default/a',
    body: { subsets: [{ addresses: [{ ip: '10.0.0.1' }], ports: [{ port: 80 }] }] },
    damage: ({ subsets }) => {
      subsets[0].addresses[0].ip = '127.0.0.1';
    },
  },
};

type Call = (verb: ResourceRequest['verb'], ask?: Ask, part?: '/scale' | '/status') => Answer;

/** Creates an object, damages it, and returns a client of an API server that reads it from the store. */
function damaged({ path, key, body, damage }: Case): Call {
  const harness = new Harness();
  const created = harness.create(path, { metadata: { name: 'a', finalizers: ['example.com/a'] }, ...body });
  expect(created.body.message ?? created.status).toBe(201);
  age(harness, `/registry/${key}`, damage);
  harness.startApiServer('master-1');
  harness.settle(100);
  return (verb, ask = {}, part = '') =>
    harness.call(resourceRequest(verb, verb === 'create' ? path : `${path}/a${part}`, ask), 'master-1/apiserver');
}

const merge = (body: object): Ask => ({ patch: 'merge', body });

test.each(Object.entries(cases))('%s can be changed and deleted', (_name, each) => {
  const call = damaged(each);
  const old = call('get').body;
  expect(call('create', { body: { ...old, metadata: { name: 'b', labels: old.metadata.labels } } }).status).toBe(422);

  const changed = call('patch', merge({ metadata: { annotations: { a: 'b' } } }));
  expect(changed.body.message ?? changed.status).toBe(200);
  const metadata = { ...changed.body.metadata, annotations: { a: 'c' } };
  expect(call('update', { body: { ...changed.body, metadata } }).status).toBe(200);
  const refused = call('patch', merge({ metadata: { annotations: { 'a b': 'c' } } }));
  expect(refused.body.details.causes.map(({ field }: Tree) => field)).toEqual(['metadata.annotations']);

  call('delete');
  expect(call('patch', merge({ metadata: { finalizers: null } })).status).toBe(200);
  expect(call('get').status).toBe(404);
});

test('a validation error is new if its value changed or it occurs more often', () => {
  const call = damaged(cases['an Ingress'] as Case);
  const faulty = { ...rule, host: 'A_B' };
  const hostsAfter = (rules: readonly object[]): Answer => call('patch', merge({ spec: { rules } }));
  expect(hostsAfter([rule, faulty]).status).toBe(200);
  expect(hostsAfter([{ ...rule, host: 'C_D' }])).toMatchObject({ status: 422 });
  expect(hostsAfter([faulty, faulty]).body.details.causes).toHaveLength(1);
  expect(hostsAfter([rule]).status).toBe(200);
  expect(hostsAfter([faulty]).status).toBe(422);
});

test('an invalid stored workload can be scaled and have its status updated', () => {
  const call = damaged(cases['a StatefulSet'] as Case);
  expect(call('patch', merge({ spec: { replicas: 3 } }), '/scale').body.spec).toEqual({ replicas: 3 });
  expect(call('patch', merge({ status: { replicas: 1, readyReplicas: 1 } }), '/status').body.status.readyReplicas).toBe(
    1,
  );
  expect(call('patch', merge({ status: { readyReplicas: -1 } }), '/status').status).toBe(422);
});

test('immutable fields stay immutable in an invalid object', () => {
  const call = damaged(cases['a Deployment'] as Case);
  expect(call('patch', merge({ spec: { replicas: 2 } })).status).toBe(200);
  const refused = call('patch', merge({ spec: { selector: { matchLabels: { a: 'd' } } } }));
  expect(refused.body.message).toContain('field is immutable');
});

/** Has a surplus argument, which earlier versions did not notice. */
const formerRule = (name: string): string => `'%s'.format([${name}, 1]) != 'wrong'`;

test('a stored rule with a wrong format still decides, and its definition can be changed', () => {
  const harness = new Harness();
  const path = 'apiextensions.k8s.io/v1/-/customresourcedefinitions';
  const openAPIV3Schema = { type: 'object', 'x-kubernetes-validations': [{ rule: 'true' }] };
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }];
  const spec = { group: 'example.com', scope: 'Cluster', names: { plural: 'kites', kind: 'Kite' }, versions };
  harness.create(path, { metadata: { name: 'kites.example.com' }, spec });
  harness.settle(200);
  age(harness, '/registry/apiextensions.k8s.io/customresourcedefinitions/kites.example.com', (stored) => {
    stored.metadata.generation += 1;
    stored.spec.versions[0].schema.openAPIV3Schema['x-kubernetes-validations'][0].rule =
      formerRule('self.metadata.name');
  });
  harness.startApiServer('master-1');
  harness.settle(200);
  const call = (...request: Parameters<typeof resourceRequest>): Answer =>
    harness.call(resourceRequest(...request), 'master-1/apiserver');
  const kite = (name: string): Ask => ({ body: { apiVersion: 'example.com/v1', kind: 'Kite', metadata: { name } } });
  expect(['right', 'wrong'].map((name) => call('create', 'example.com/v1/-/kites', kite(name)).status)).toEqual([
    201, 422,
  ]);
  const typed = {
    op: 'add',
    path: '/spec/versions/0/schema/openAPIV3Schema/properties',
    value: { a: { type: 'string' } },
  };
  const changed = call('patch', `${path}/kites.example.com`, { patch: 'json', body: [typed] });
  expect(changed.body.message ?? changed.status).toBe(200);
});

test('a stored policy with a wrong format still decides, and can be changed', () => {
  const harness = new Harness();
  const path = 'admissionregistration.k8s.io/v1/-/validatingadmissionpolicies';
  const resourceRules = [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] }];
  const metadata = { name: 'a' };
  harness.create(path, {
    metadata,
    spec: { matchConstraints: { resourceRules }, validations: [{ expression: 'true' }] },
  });
  harness.create(path.replace(/ies$/, 'ybindings'), {
    metadata,
    spec: { policyName: 'a', validationActions: ['Deny'] },
  });
  age(harness, '/registry/admissionregistration.k8s.io/validatingadmissionpolicies/a', ({ spec }) => {
    const expression = formerRule('object.metadata.name');
    spec.matchConditions = [{ name: 'a', expression: formerRule("''") }];
    spec.variables = [{ name: 'a', expression }];
    spec.validations = [{ expression }, { expression: 'variables.a' }];
  });
  harness.startApiServer('master-1');
  harness.settle(200);
  const call = (...request: Parameters<typeof resourceRequest>): number =>
    harness.call(resourceRequest(...request), 'master-1/apiserver').status;
  const create = (name: string): number =>
    call('create', 'core/v1/default/configmaps', { body: { metadata: { name } } });
  expect(['right', 'wrong'].map(create)).toEqual([201, 422]);
  expect(call('patch', `${path}/a`, merge({ spec: { failurePolicy: 'Ignore' } }))).toBe(200);
});
