/**
 * The requests that admission webhooks receive, and the effect of their responses, with the messages of kube-apiserver.
 * Each webhook is a function.
 */
import { expect, test } from 'vitest';
import { encodeBase64 } from '../../../../src/base/base64.ts';
import { utf8 } from '../../../../src/base/bytes.ts';
import type { SimulatedWebhook } from '../../../../src/kubernetes/simulated-ports/simulated-webhooks.ts';
import { type Answer, configMap, Harness, pod, type Tree } from '../harness.ts';

const url = 'https://127.0.0.1:9443/hook';
const rule = { operations: ['*'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] };

interface Registered {
  readonly name?: string;
  readonly fields?: object;
  readonly hook: SimulatedWebhook | null;
}

/** Starts an API server with one configuration of this type for each webhook. */
function serverWith(type: 'Mutating' | 'Validating', ...registered: readonly Registered[]): Harness {
  const hooks = registered.flatMap(({ hook }, index): [string, SimulatedWebhook][] =>
    hook === null ? [] : [[`${url}${index}`, hook]],
  );
  const harness = new Harness({ webhooks: new Map(hooks) });
  for (const [index, { name = `hook${index}.example.com`, fields = {} }] of registered.entries()) {
    const webhook = {
      name,
      clientConfig: { url: `${url}${index}` },
      rules: [rule],
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
      ...fields,
    };
    const resource = `${type.toLowerCase()}webhookconfigurations`;
    const { status, body } = harness.create(`admissionregistration.k8s.io/v1/-/${resource}`, {
      metadata: { name: `configuration-${index}` },
      webhooks: [webhook],
    });
    expect(body.message ?? status).toBe(201);
  }
  harness.settle();
  return harness;
}

function response(review: Tree, fields: object = {}): object {
  const { apiVersion, kind } = review;
  return { apiVersion, kind, response: { uid: review.request.uid, allowed: true, ...fields } };
}

function patching(...operations: readonly object[]): SimulatedWebhook {
  return (review: Tree) => response(review, patch(operations));
}

function patch(operations: unknown): object {
  return { patchType: 'JSONPatch', patch: encodeBase64(utf8(JSON.stringify(operations))) };
}

function createIn(harness: Harness, name = 'one', parameters = {}): Answer {
  return harness.create('core/v1/default/configmaps', configMap(name, { a: '1' }), { parameters });
}

test('a webhook receives the user and the object', () => {
  const reviews: Tree[] = [];
  const harness = serverWith('Validating', {
    hook: (review: Tree) => {
      reviews.push(review);
      return response(review);
    },
  });
  expect(createIn(harness).status).toBe(201);
  expect(reviews).toHaveLength(1);
  const [{ apiVersion, kind, request }] = reviews as [Tree];
  expect({ apiVersion, kind }).toEqual({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview' });
  const { uid, object, userInfo, ...rest } = request;
  expect(uid).toMatch(/^[0-9a-f-]{36}$/);
  expect(object).toMatchObject({ kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: 'one' }, data: { a: '1' } });
  expect(userInfo).toMatchObject({ username: 'test', groups: expect.arrayContaining(['system:masters']) });
  expect(rest).toEqual({
    kind: { group: '', version: 'v1', kind: 'ConfigMap' },
    resource: { group: '', version: 'v1', resource: 'configmaps' },
    requestKind: { group: '', version: 'v1', kind: 'ConfigMap' },
    requestResource: { group: '', version: 'v1', resource: 'configmaps' },
    name: 'one',
    namespace: 'default',
    operation: 'CREATE',
    oldObject: null,
    dryRun: false,
    options: { kind: 'CreateOptions', apiVersion: 'meta.k8s.io/v1' },
  });
  harness.delete('core/v1/default/configmaps/one');
  const [, deletion] = reviews as [Tree, Tree];
  expect(deletion.request).toMatchObject({
    operation: 'DELETE',
    object: null,
    oldObject: { metadata: { name: 'one' } },
  });
});

test('the client learns why a webhook refuses', () => {
  const refusals: readonly (readonly [object, number, string])[] = [
    [{}, 400, 'admission webhook "hook0.example.com" denied the request without explanation'],
    [{ status: { message: 'no' } }, 400, 'admission webhook "hook0.example.com" denied the request: no'],
    [{ status: { reason: 'Forbidden' } }, 400, 'admission webhook "hook0.example.com" denied the request: Forbidden'],
    [{ status: { code: 403, message: 'no' } }, 403, 'admission webhook "hook0.example.com" denied the request: no'],
    [{ status: { code: 9999, message: 'no' } }, 500, 'admission webhook "hook0.example.com" denied the request: no'],
  ];
  for (const [fields, code, message] of refusals) {
    const harness = serverWith('Validating', { hook: (review) => response(review, { allowed: false, ...fields }) });
    const { status, body } = createIn(harness);
    expect({ status, message: body.message }).toEqual({ status: code, message });
    expect(harness.get('core/v1/default/configmaps/one').status).toBe(404);
  }
});

const failures: readonly (readonly [string, SimulatedWebhook | null, string])[] = [
  [
    'nobody listens',
    null,
    `failed to call webhook: Post "${url}0?timeout=10s": dial tcp 127.0.0.1:9443: connect: connection refused`,
  ],
  ['it does not answer', () => null, `failed to call webhook: Post "${url}0?timeout=10s": context deadline exceeded`],
  [
    'it throws',
    () => {
      throw new Error('oops');
    },
    'failed to call webhook: an error on the server ("Error: oops") has prevented the request from succeeding',
  ],
  [
    'it answers no object',
    () => 'yes',
    "failed to call webhook: couldn't get version/kind; json parse error: json: cannot unmarshal string into Go value",
  ],
  ['it answers nothing', () => ({}), 'received invalid webhook response: webhook response was absent'],
  [
    'its answer has the wrong types',
    (review) => response(review, { allowed: 'yes' }),
    'failed to call webhook: json: cannot unmarshal string into Go struct field AdmissionResponse.response.allowed of type bool',
  ],
  [
    'it answers another question',
    (review) => response(review, { uid: 'x' }),
    'received invalid webhook response: expected response.uid="UID", got "x"',
  ],
  [
    'it does not say what it answers',
    (review) => ({ response: (response(review) as Tree).response }),
    'received invalid webhook response: expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got /, Kind=',
  ],
];

test.each(failures)('when %s, the request fails unless failurePolicy is Ignore', (_case, hook, reason) => {
  const harness = serverWith('Validating', { hook });
  const { status, body } = createIn(harness);
  const message = body.message.replace(/[0-9a-f]{8}-[0-9a-f-]{27}/, 'UID');
  expect(status).toBe(500);
  expect(message).toBe(`Internal error occurred: failed calling webhook "hook0.example.com": ${reason}`);
  const tolerant = serverWith('Validating', { hook, fields: { failurePolicy: 'Ignore' } });
  expect(createIn(tolerant).status).toBe(201);
});

test('mutating webhooks change the object one after the other', () => {
  const seen: Tree[] = [];
  const harness = serverWith(
    'Mutating',
    { hook: patching({ op: 'add', path: '/data/b', value: '2' }) },
    {
      hook: (review: Tree) => {
        seen.push(review.request.object.data);
        return response(review, patch([{ op: 'add', path: '/data/c', value: '3' }]));
      },
    },
  );
  expect(createIn(harness).body.data).toEqual({ a: '1', b: '2', c: '3' });
  expect(seen).toEqual([{ a: '1', b: '2' }]);
});

test('a webhook with reinvocationPolicy IfNeeded is called again after later changes', () => {
  const calls: string[] = [];
  const first: SimulatedWebhook = (review: Tree) => {
    calls.push(`first ${Object.keys(review.request.object.data).join('')}`);
    return response(review);
  };
  const second: SimulatedWebhook = (review: Tree) => {
    calls.push(`second ${Object.keys(review.request.object.data).join('')}`);
    return response(review, patch([{ op: 'add', path: '/data/b', value: '2' }]));
  };
  const harness = serverWith(
    'Mutating',
    { hook: first, fields: { reinvocationPolicy: 'IfNeeded' } },
    { hook: second, fields: { reinvocationPolicy: 'IfNeeded' } },
  );
  expect(createIn(harness).status).toBe(201);
  expect(calls).toEqual(['first a', 'second a', 'first ab']);
});

test.each([
  ['IfNeeded', 'late', ['early', 'late']],
  ['Never', 'early', ['early']],
])("a policy with reinvocationPolicy %s and webhooks see each other's changes", (reinvocationPolicy, want, heard) => {
  const calls: string[] = [];
  const hook: SimulatedWebhook = (review: Tree) => {
    calls.push(review.request.object.data.time);
    return response(review, patch([{ op: 'add', path: '/data/b', value: '2' }]));
  };
  const harness = serverWith('Mutating', { hook, fields: { reinvocationPolicy: 'IfNeeded' } });
  const expression = 'Object{data: {"time": "b" in object.data ? "late" : "early"}}';
  const spec = {
    matchConstraints: { resourceRules: [{ ...rule, operations: ['CREATE'] }] },
    reinvocationPolicy,
    mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }],
  };
  const registration = 'admissionregistration.k8s.io/v1/-';
  const metadata = { name: 'time.example.com' };
  const policy = harness.create(`${registration}/mutatingadmissionpolicies`, { metadata, spec });
  if (policy.status !== 201) throw new Error(policy.body.message);
  const binding = { metadata, spec: { policyName: metadata.name } };
  expect(harness.create(`${registration}/mutatingadmissionpolicybindings`, binding).status).toBe(201);
  harness.settle();
  expect(createIn(harness).body.data).toEqual({ a: '1', b: '2', time: want });
  expect(calls).toEqual(heard);
});

const badPatches: readonly (readonly [string, object, string])[] = [
  [
    'without a type',
    { patch: 'W10=' },
    'failed calling webhook "hook0.example.com": received invalid webhook response: webhook returned response.patch but not response.patchType',
  ],
  [
    'of another type',
    { patchType: 'Merge', patch: encodeBase64(utf8('[{}]')) },
    'failed calling webhook "hook0.example.com": unsupported patch type "Merge"',
  ],
  [
    'that is no JSON',
    { patchType: 'JSONPatch', patch: encodeBase64(utf8('x')) },
    'failed calling webhook "hook0.example.com": received undecodable patch in webhook response: invalid character \'x\' looking for beginning of value',
  ],
  [
    'that is no list',
    { patchType: 'JSONPatch', patch: encodeBase64(utf8('{}')) },
    'failed calling webhook "hook0.example.com": received undecodable patch in webhook response: json: cannot unmarshal object into Go value of type jsonpatch.Patch',
  ],
  [
    'that does not fit',
    patch([{ op: 'remove', path: '/data/z' }]),
    "error in remove for path: '/data/z': Unable to remove nonexistent key: z: missing value",
  ],
  [
    'that makes something else of the object',
    patch([{ op: 'replace', path: '/data', value: 'text' }]),
    'json: cannot unmarshal string into Go struct field ConfigMap.data of type map[string]string',
  ],
];

test.each(badPatches)('a patch %s fails the request', (_case, fields, reason) => {
  const harness = serverWith('Mutating', { hook: (review) => response(review, fields) });
  const { status, body } = createIn(harness);
  expect({ status, message: body.message }).toEqual({ status: 500, message: `Internal error occurred: ${reason}` });
});

test('a webhook cannot move an object to another namespace', () => {
  const harness = serverWith('Mutating', {
    hook: patching({ op: 'add', path: '/metadata/namespace', value: 'other' }),
  });
  const { status, body } = createIn(harness);
  const message = 'the namespace of the provided object does not match the namespace sent on the request';
  expect({ status, message: body.message }).toEqual({ status: 400, message });
});

test('a denied change calls the webhook once', () => {
  let count = 0;
  const harness = serverWith('Validating', {
    hook: (review: Tree) => {
      count += 1;
      return response(review, { allowed: review.request.operation === 'CREATE' });
    },
  });
  createIn(harness);
  harness.settle();
  expect(harness.patch('core/v1/default/configmaps/one', 'merge', { data: { b: '2' } }).status).toBe(400);
  expect(count).toBe(2);
});

test('a deletion cannot be patched', () => {
  const harness = serverWith('Mutating', {
    fields: { rules: [{ ...rule, operations: ['DELETE'] }] },
    hook: patching({ op: 'add', path: '/data/b', value: '2' }),
  });
  createIn(harness);
  const { status, body } = harness.delete('core/v1/default/configmaps/one');
  const reason = 'attempted to modify the object, which is not supported for this operation';
  expect(status).toBe(500);
  expect(body.message).toBe(`Internal error occurred: admission webhook "hook0.example.com" ${reason}`);
});

test('a dry run calls only webhooks that have no side effects', () => {
  const dryRun = { dryRun: 'All' };
  const harmless = serverWith('Validating', { hook: (review) => response(review) });
  expect(createIn(harmless, 'one', dryRun).status).toBe(201);
});

test('match conditions select the requests that a webhook receives', () => {
  const asked: string[] = [];
  const harness = serverWith('Validating', {
    hook: (review: Tree) => {
      asked.push(review.request.name);
      return response(review);
    },
    fields: { matchConditions: [{ name: 'wanted', expression: "object.data.a == '1' && request.name != 'two'" }] },
  });
  for (const name of ['one', 'two']) expect(createIn(harness, name).status).toBe(201);
  expect(asked).toEqual(['one']);
  const { status, body } = harness.create('core/v1/default/configmaps', configMap('three'));
  expect(status).toBe(403);
  expect(body.message).toMatch(/^configmaps "three" is forbidden: expression '.*' resulted in error: no such key: /);
});

test('a webhook of another version sees the object in that one', () => {
  const seen: Tree[] = [];
  const autoscalers = {
    ...rule,
    apiGroups: ['autoscaling'],
    apiVersions: ['v1'],
    resources: ['horizontalpodautoscalers'],
  };
  const harness = serverWith('Mutating', {
    hook: (review: Tree) => {
      seen.push(review.request);
      return response(review, patch([{ op: 'add', path: '/spec/targetCPUUtilizationPercentage', value: 70 }]));
    },
    fields: { rules: [autoscalers] },
  });
  const spec = { maxReplicas: 3, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' } };
  const path = 'autoscaling/v2/default/horizontalpodautoscalers';
  const { body } = harness.create(path, { metadata: { name: 'web' }, spec });
  expect(seen[0]).toMatchObject({
    kind: { version: 'v1' },
    requestKind: { version: 'v2' },
    object: { apiVersion: 'autoscaling/v1' },
  });
  const target = { type: 'Utilization', averageUtilization: 70 };
  expect(body).toMatchObject({
    apiVersion: 'autoscaling/v2',
    spec: { metrics: [{ type: 'Resource', resource: { name: 'cpu', target } }] },
  });
});

test('a container injected by a webhook gets defaults and the token mount', () => {
  const sidecar = { name: 'sidecar', image: 'proxy' };
  const harness = serverWith('Mutating', {
    hook: patching({ op: 'add', path: '/spec/containers/-', value: sidecar }),
    fields: { rules: [{ ...rule, resources: ['pods'] }] },
  });
  harness.create('core/v1/default/serviceaccounts', { metadata: { name: 'default' } });
  const { body } = harness.create('core/v1/default/pods', pod('one'));
  const [main, added] = body.spec.containers;
  expect(added).toMatchObject({ ...sidecar, imagePullPolicy: 'Always', volumeMounts: main.volumeMounts });
  expect(body.spec.volumes).toHaveLength(1);
});

test.each([
  ['two slashes', { url: 'https://127.0.0.1:9443//hook0' }],
  ['a slash at the end', { url: 'https://127.0.0.1:9443/hook0/' }],
])('a URL with %s leads to the path without them', (_name, clientConfig) => {
  const harness = serverWith('Validating', { hook: (review) => response(review), fields: { clientConfig } });
  expect(createIn(harness).status).toBe(201);
});

test('a webhook in Go sends null for what is empty', () => {
  const nothing = { status: null, patch: null, patchType: null, warnings: null, auditAnnotations: null };
  const harness = serverWith('Mutating', { hook: (review) => response(review, nothing) });
  expect(createIn(harness).status).toBe(201);
  const details = { causes: null, retryAfterSeconds: null };
  const denial = { allowed: false, status: { code: 403, message: 'no', details, metadata: null, reason: null } };
  const strict = serverWith('Validating', { hook: (review) => response(review, denial) });
  expect(createIn(strict)).toMatchObject({ status: 403, body: { message: expect.stringContaining('request: no') } });
});

test('warnings reach the client', () => {
  const harness = serverWith('Validating', { hook: (review) => response(review, { warnings: ['careful'] }) });
  const credentials = { type: 'bearer', token: 'secret' } as const;
  const { warnings } = harness.create('core/v1/default/configmaps', configMap('one'), { credentials });
  expect(warnings).toEqual(['careful']);
});

test('no other request waits for a slow webhook', () => {
  const harness = serverWith('Validating', { hook: () => null, fields: { timeoutSeconds: 30 } });
  const startedMs = harness.universe.nowMs;
  expect(harness.create('core/v1/default/secrets', { metadata: { name: 'one' } }).status).toBe(201);
  expect(harness.universe.nowMs - startedMs).toBeLessThan(100);
});

test.each(['Mutating', 'Validating'] as const)(
  'a %s webhook sees the managers and the version of the write',
  (type) => {
    const seen: Tree[] = [];
    const harness = serverWith(type, {
      hook: (review: Tree) => {
        const { managedFields, resourceVersion } = review.request.object.metadata;
        seen.push([managedFields.map(({ manager }: Tree) => manager), resourceVersion]);
        return response(review);
      },
    });
    const { resourceVersion } = createIn(harness, 'one', { fieldManager: 'first' }).body.metadata;
    const parameters = { fieldManager: 'second' };
    harness.update('core/v1/default/configmaps/one', configMap('one', { a: '1', b: '2' }), { parameters });
    expect(seen).toEqual([
      [['first'], undefined],
      [['first', 'second'], resourceVersion],
    ]);
  },
);

test.each([
  [{ op: 'add', path: '/data/b', value: '2' }, ['first']],
  [{ op: 'replace', path: '/metadata/managedFields/0/manager', value: 'other' }, ['other']],
  [{ op: 'replace', path: '/metadata/managedFields/0/operation', value: 'Odd' }, ['first']],
  [{ op: 'remove', path: '/metadata/managedFields' }, undefined],
])('after the patch %j of a webhook, the managers are %j', (operation, managers) => {
  const harness = serverWith('Mutating', { hook: patching(operation) });
  const { managedFields } = createIn(harness, 'one', { fieldManager: 'first' }).body.metadata;
  expect(managedFields?.map(({ manager }: Tree) => manager)).toEqual(managers);
});

test('the client is warned of managers that a webhook has corrupted, but gets no empty warning', () => {
  const spoiling = patch([{ op: 'add', path: '/metadata/managedFields', value: [{}] }]);
  const harness = serverWith('Mutating', { hook: (review: Tree) => response(review, { ...spoiling, warnings: [''] }) });
  expect(createIn(harness, 'one', { fieldValidation: 'Warn' }).warnings).toEqual([
    expect.stringContaining('managedFields was in an invalid state'),
  ]);
});

function mutating(resource: string, path: string, value: unknown): Harness {
  const fields = { rules: [{ ...rule, resources: [resource] }] };
  return serverWith('Mutating', { fields, hook: patching({ op: 'add', path, value }) });
}

test('a webhook can also rename a manager in a resize', () => {
  const harness = mutating('pods/resize', '/metadata/managedFields/0/manager', 'other');
  const { body } = harness.create('core/v1/default/pods', pod('web'), { parameters: { fieldManager: 'first' } });
  const resized = harness.update('core/v1/default/pods/web/resize', body).body;
  expect(resized.metadata.managedFields.map(({ manager }: Tree) => manager)).toEqual(['other']);
});

test('a webhook can turn an eviction into a dry run', () => {
  const harness = mutating('pods/eviction', '/deleteOptions', { dryRun: ['All'] });
  harness.create('core/v1/default/pods', pod('web'));
  expect(harness.create('core/v1/default/pods/web/eviction', { metadata: { name: 'web' } }).status).toBe(201);
  expect(harness.get('core/v1/default/pods/web').status).toBe(200);
});

test('a webhook can shorten the lifetime of a token, and keep a finalizer of a namespace', () => {
  const tokens = mutating('serviceaccounts/token', '/spec/expirationSeconds', 600);
  tokens.create('core/v1/default/serviceaccounts', { metadata: { name: 'a' } });
  expect(tokens.create('core/v1/default/serviceaccounts/a/token', { spec: {} }).body.spec.expirationSeconds).toBe(600);
  const spec = { finalizers: ['example.com/keep'] };
  const namespaces = mutating('namespaces/finalize', '/spec', spec);
  expect(
    namespaces.update('core/v1/-/namespaces/default/finalize', { metadata: { name: 'default' } }).body.spec,
  ).toEqual(spec);
});

test('a LimitRange checks a pod after webhooks have changed it', () => {
  const harness = mutating('pods', '/spec/containers/0/resources', { limits: { cpu: '1' } });
  const limits = [{ type: 'Pod', max: { cpu: '2' } }];
  harness.create('core/v1/default/limitranges', { metadata: { name: 'limits' }, spec: { limits } });
  harness.settle();
  expect(harness.create('core/v1/default/pods', pod('web')).status).toBe(201);
});
