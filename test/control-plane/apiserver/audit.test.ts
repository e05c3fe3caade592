/** The audit log: which requests and stages a policy records, and what an event says. */
import { expect, test } from 'vitest';
import { argumentProblem } from '../../../src/base/argument-checks.ts';
import {
  type AuditPolicy,
  checkAuditPolicy,
  readAuditPolicy,
} from '../../../src/control-plane/apiserver/objects/audit/policy.ts';
import { translateRequest } from '../../../src/control-plane/apiserver/requests/gateway/translate.ts';
import { configMap, Harness, pod, type Tree } from './harness.ts';

const maps = 'core/v1/default/configmaps';
const head = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy' } as const;
const jane = { type: 'certificate', user: 'jane', groups: ['crew'] } as const;

function audited(policy: Omit<AuditPolicy, keyof typeof head>): { harness: Harness; events: () => readonly Tree[] } {
  const harness = new Harness({
    settings: { flags: { audit: { file: 'audit.log', policy: { ...head, ...policy } } } },
  });
  const events = (): readonly Tree[] => {
    harness.settle();
    return harness.auditLines.splice(0).map((line) => JSON.parse(line));
  };
  events();
  return { harness, events };
}

test('a write has an event for each stage, with what the level allows', () => {
  const { harness, events } = audited({
    omitManagedFields: true,
    rules: [
      { level: 'RequestResponse', verbs: ['create'] },
      { level: 'Request', verbs: ['patch'], omitStages: ['RequestReceived'] },
      { level: 'Metadata', verbs: ['delete'], omitStages: ['RequestReceived'] },
    ],
  });
  harness.create(maps, configMap('a'), { parameters: { fieldManager: 'x' } });
  harness.get(`${maps}/a`);
  harness.patch(`${maps}/a`, 'merge', { data: { b: 'c' } });
  harness.delete(`${maps}/b`);
  const [received, created, patched, deleted, ...rest] = events();
  expect(rest).toEqual([]);
  expect(received).toMatchObject({ stage: 'RequestReceived', auditID: created.auditID });
  expect(created).toMatchObject({
    stage: 'ResponseComplete',
    requestURI: '/api/v1/namespaces/default/configmaps?fieldManager=x',
    verb: 'create',
    objectRef: { resource: 'configmaps', namespace: 'default', name: 'a', apiVersion: 'v1' },
    responseStatus: { code: 201 },
    requestObject: { metadata: { name: 'a' } },
    responseObject: { metadata: { uid: expect.any(String) } },
    annotations: { 'authorization.k8s.io/decision': 'allow' },
  });
  expect(created.requestObject.metadata).not.toHaveProperty('uid');
  expect(created.responseObject.metadata).not.toHaveProperty('managedFields');
  expect([patched.requestObject, patched.responseObject]).toEqual([{ data: { b: 'c' } }, undefined]);
  expect([deleted.responseStatus.reason, deleted.responseObject]).toEqual(['NotFound', undefined]);
});

test('the first rule that matches user, resource, namespace or path decides', () => {
  const { harness, events } = audited({
    omitStages: ['RequestReceived'],
    rules: [
      { level: 'None', resources: [{ resources: ['configmaps'], resourceNames: ['quiet'] }] },
      { level: 'Metadata', userGroups: ['crew'] },
      { level: 'Metadata', resources: [{ group: 'apps', resources: ['*/scale'] }], namespaces: ['default'] },
      { level: 'Metadata', nonResourceURLs: ['/apis/*'] },
    ],
  });
  harness.get(`${maps}/quiet`, { credentials: jane });
  harness.get(`${maps}/loud`, { credentials: jane });
  for (const path of ['default/deployments/a', 'default/deployments/a/scale', 'other/deployments/a/scale']) {
    harness.get(`apps/v1/${path}`);
  }
  for (const path of ['/version', '/apis/apps']) harness.path(path);
  expect(events().map((event) => `${event.requestURI} ${event.annotations['authorization.k8s.io/decision']}`)).toEqual([
    '/api/v1/namespaces/default/configmaps/loud forbid',
    '/apis/apps/v1/namespaces/default/deployments/a/scale allow',
    '/apis/apps allow',
  ]);
});

test('watches, unauthenticated requests and annotations of admission are recorded', () => {
  const { harness, events } = audited({ omitStages: ['RequestReceived'], rules: [{ level: 'Metadata' }] });
  harness.watch(maps);
  harness.close(harness.lastId);
  expect(events().map(({ stage }) => stage)).toEqual(['ResponseStarted', 'ResponseComplete']);
  harness.get(`${maps}/a`, { credentials: { type: 'bearer', token: 'wrong' } });
  expect(events()).toMatchObject([{ stage: 'ResponseStarted', user: {}, responseStatus: { code: 401 } }]);
  const labels = { 'pod-security.kubernetes.io/audit': 'restricted' };
  harness.patch('core/v1/-/namespaces/default', 'merge', { metadata: { labels } });
  harness.create('core/v1/default/pods', pod('web'));
  expect(events().at(-1).annotations).toHaveProperty(['pod-security.kubernetes.io/audit-violations']);
});

test.each([
  [{ rules: [] }, 'at least one rule'],
  [{ rules: [{ level: 'All' }] }, 'rules[0].level'],
  [{ rules: [{ level: 'None', omitStages: ['Begin'] }] }, 'omitStages[0]'],
  [{ rules: [{ level: 'None', nonResourceURLs: ['/a*/b'] }] }, 'nonResourceURLs[0]'],
  [{ rules: [{ level: 'None', nonResourceURLs: ['/a'], namespaces: ['b'] }] }, 'not for both'],
  [{ rules: [{ level: 'None', resources: [{ resourceNames: ['a'] }] }] }, 'if it has resourceNames'],
])('the policy %j is refused', (policy, text) => {
  expect(argumentProblem('policy', checkAuditPolicy, { ...head, ...policy })).toContain(text);
});

test('a rule for the group "*" matches every group, so it can keep Secrets out of the log', () => {
  const resources = [{ group: '*', resources: ['secrets', 'deployments'] }];
  const { harness, events } = audited({
    omitStages: ['RequestReceived'],
    rules: [{ level: 'Metadata', resources }, { level: 'Request' }],
  });
  harness.create('core/v1/default/secrets', { metadata: { name: 'a' }, stringData: { word: 'marmalade' } });
  harness.list('apps/v1/default/deployments');
  harness.list(maps);
  expect(events().map(({ level }) => level)).toEqual(['Metadata', 'Metadata', 'Request']);
});

test('a list of one name is a request for that name', () => {
  const resources = [{ resources: ['configmaps'], resourceNames: ['a'] }];
  const { harness, events } = audited({ omitStages: ['RequestReceived'], rules: [{ level: 'Metadata', resources }] });
  for (const fieldSelector of ['metadata.name=a', 'metadata.name!=a', 'nonsense'])
    harness.list(maps, { parameters: { fieldSelector } });
  expect(events().map(({ objectRef }) => objectRef.name)).toEqual(['a']);
});

test.each(['/version', '/api/v1/pods'])('an event of %s has what the headers say about the client', (target) => {
  const { harness, events } = audited({ rules: [{ level: 'Metadata' }] });
  const headers = {
    'audit-id': 'mine',
    'user-agent': 'tool',
    'x-forwarded-for': '10.0.0.1, x',
    'x-real-ip': '10.0.0.2',
  };
  const sent = translateRequest({ method: 'GET', target, headers, body: new Uint8Array(0), certificate: jane });
  expect(sent.type === 'call' && harness.call(sent.request).response.headers['Audit-Id']).toBe('mine');
  expect(events()[0]).toMatchObject({
    auditID: 'mine',
    userAgent: 'tool',
    sourceIPs: ['10.0.0.1', '10.0.0.2', '127.0.0.1'],
  });
});

test('events mark deprecated APIs and issued tokens', () => {
  const { harness, events } = audited({ omitStages: ['RequestReceived'], rules: [{ level: 'Metadata' }] });
  harness.list('core/v1/default/endpoints');
  harness.create('core/v1/default/serviceaccounts', { metadata: { name: 'a' } });
  harness.create('core/v1/default/serviceaccounts/a/token', { spec: {} });
  const annotations = events().map((event) => event.annotations);
  expect(annotations.map((each) => each['k8s.io/deprecated'])).toEqual(['true', undefined, undefined]);
  expect(annotations[2]['authentication.kubernetes.io/issued-credential-id']).toMatch(/^JTI=.{36}$/);
});

test('a policy is read like a manifest, and a group that can never match is refused', () => {
  const read = (text: string) => readAuditPolicy(`apiVersion: audit.k8s.io/v1\nkind: Policy\n${text}`);
  expect(
    read(
      'omitManagedFields: yes\nomitStages:\nrules:\n- &a {level: Request, users: [a]}\n- {<<: *a, level: None}\n---\n',
    ),
  ).toEqual({
    ...head,
    omitManagedFields: true,
    rules: [
      { level: 'Request', users: ['a'] },
      { level: 'None', users: ['a'] },
    ],
  });
  expect(read('rules: [{level: None, resources: [{group: apps/v1}]}]')).toContain('an API group without a version');
  expect(read('rules: [')).toContain('error converting YAML');
});
