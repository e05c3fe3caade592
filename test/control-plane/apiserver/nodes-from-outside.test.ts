/**
 * The objects that an external kubelet can read and write: its own node and pods, and the objects to which these refer.
 */
import { beforeEach, expect, test } from 'vitest';
import { certificateRequest } from './certificate-requests.ts';
import { Harness, pod } from './harness.ts';

const credentials = { type: 'certificate', user: 'system:node:one', groups: ['system:nodes'] } as const;
const pods = 'core/v1/default/pods';
const leases = 'coordination.k8s.io/v1/kube-node-lease/leases';

let harness: Harness;

beforeEach(() => {
  harness = new Harness();
  harness.create('core/v1//namespaces', { metadata: { name: 'kube-node-lease' } });
  for (const name of ['wanted', 'other']) {
    harness.create('core/v1/default/secrets', { metadata: { name } });
    harness.create('core/v1/default/configmaps', { metadata: { name } });
  }
  const volumes = [
    { name: 'a', secret: { secretName: 'wanted' } },
    { name: 'b', configMap: { name: 'wanted' } },
  ];
  harness.create(
    pods,
    pod('mine', { nodeName: 'one', volumes, resourceClaims: [{ name: 'a', resourceClaimTemplateName: 'a' }] }),
  );
  harness.create(pods, pod('theirs', { nodeName: 'two' }));
  harness.create('core/v1//nodes', { metadata: { name: 'two' } });
});

const as = { credentials };

test('a node reads only objects that its pods reference', () => {
  for (const resource of ['secrets', 'configmaps']) {
    const read = (name) => harness.get(`core/v1/default/${resource}/${name}`, as);
    expect([read('wanted').status, read('other').status]).toEqual([200, 403]);
    expect(read('other').body.message).toMatch(/no relationship found between node 'one' and this object$/);
    expect(harness.list(`core/v1/default/${resource}`, as).status).toBe(403);
  }
  expect(harness.get('core/v1/default/serviceaccounts/default', as).status).toBe(403);
  expect(harness.list('core/v1/default/services', as).status).toBe(200);
});

test("a node reads its pods' claims and publishes its own devices", () => {
  const group = 'resource.k8s.io/v1';
  const claims = `${group}/default/resourceclaims`;
  for (const name of ['wanted', 'other']) harness.create(claims, { metadata: { name }, spec: {} });
  const resourceClaims = [{ name: 'gpu', resourceClaimName: 'wanted' }];
  harness.create(pods, pod('user', { nodeName: 'one', resourceClaims }));
  const statuses = ['wanted', 'other'].map((name) => harness.get(`${claims}/${name}`, as).status);
  expect(statuses).toEqual([200, 403]);
  const offer = (name, nodeName, options) => {
    const spec = { driver: 'd', nodeName, pool: { name: nodeName, generation: 1, resourceSliceCount: 1 } };
    return harness.create(`${group}//resourceslices`, { metadata: { name }, spec }, options);
  };
  expect(offer('mine', 'one', as).status).toBe(201);
  expect(offer('forged', 'two', as).body.message).toMatch(
    /can only create ResourceSlice with the same NodeName as the requesting node$/,
  );
  expect(offer('theirs', 'two', {}).status).toBe(201);
  const slice = (name) => harness.get(`${group}//resourceslices/${name}`, as).status;
  expect([slice('mine'), slice('theirs')]).toEqual([200, 403]);
  const listed = (fieldSelector) => harness.list(`${group}//resourceslices`, { ...as, parameters: { fieldSelector } });
  expect([listed('spec.nodeName=one').status, listed('spec.nodeName=two').status]).toEqual([200, 403]);
});

test('a node sees its own pods and its own Node', () => {
  const listed = (fieldSelector) => harness.list(pods, { ...as, parameters: { fieldSelector } });
  expect(listed('spec.nodeName=one').body.items.map(({ metadata }) => metadata.name)).toEqual(['mine']);
  expect(listed('spec.nodeName=two').status).toBe(403);
  expect([harness.get(`${pods}/mine`, as).status, harness.get(`${pods}/theirs`, as).status]).toEqual([200, 403]);
  expect(harness.get('core/v1//nodes/two', as).body.message).toContain(
    "node 'one' cannot read 'two', only its own Node object",
  );
});

test('an access review for a node can include a selector', () => {
  const isAllowed = (fieldSelector, kind = { resource: 'pods' }) => {
    const resourceAttributes = { verb: 'list', ...kind, fieldSelector };
    const spec = { user: credentials.user, groups: credentials.groups, resourceAttributes };
    return harness.create('authorization.k8s.io/v1//subjectaccessreviews', { spec }).body.status.allowed;
  };
  expect(isAllowed(undefined)).toBe(false);
  expect(isAllowed({ rawSelector: 'spec.nodeName=one' })).toBe(true);
  expect(isAllowed({ rawSelector: 'spec.nodeName' })).toBe(false);
  const requirement = { key: 'spec.nodeName', operator: 'In' };
  expect(isAllowed({ requirements: [{ ...requirement, values: ['one'] }] })).toBe(true);
  expect(isAllowed({ requirements: [{ ...requirement, values: ['one', 'two'] }] })).toBe(false);
  const slices = { group: 'resource.k8s.io', resource: 'resourceslices' };
  expect(isAllowed({ rawSelector: 'spec.nodeName=one' }, slices)).toBe(true);
  expect(isAllowed({ rawSelector: 'spec.nodeName' }, slices)).toBe(false);
});

test.each([
  ['one', 201],
  ['two', 422],
])('an admission policy may ask for the pods of node %s', (node, status) => {
  const registration = 'admissionregistration.k8s.io/v1/';
  const metadata = { name: 'rights.example.com' };
  const check = `authorizer.group('').resource('pods').fieldSelector('spec.nodeName=${node}').check('list')`;
  const rule = {
    apiGroups: ['coordination.k8s.io'],
    apiVersions: ['v1'],
    operations: ['CREATE'],
    resources: ['leases'],
  };
  const spec = { matchConstraints: { resourceRules: [rule] }, validations: [{ expression: `${check}.allowed()` }] };
  harness.create(`${registration}/validatingadmissionpolicies`, { metadata, spec });
  const binding = { policyName: metadata.name, validationActions: ['Deny'] };
  harness.create(`${registration}/validatingadmissionpolicybindings`, { metadata, spec: binding });
  const lease = { metadata: { name: 'one' }, spec: { holderIdentity: 'one' } };
  expect(harness.create(leases, lease, as).status).toBe(status);
});

test('a node writes the status of its pods and its Node', () => {
  const status = { status: { phase: 'Running' } };
  expect(harness.patch(`${pods}/mine/status`, 'merge', status, as).status).toBe(200);
  expect(harness.patch(`${pods}/theirs/status`, 'merge', status, as).body.message).toBe(
    'pods "theirs" is forbidden: node "one" can only update pod status for pods with spec.nodeName set to itself',
  );
  expect(harness.delete(`${pods}/theirs`, as).status).toBe(403);
  expect(harness.delete(`${pods}/mine`, as).status).toBe(200);
  for (const [name, expected] of [
    ['one', 201],
    ['two', 403],
  ] as const) {
    expect(harness.create(leases, { metadata: { name } }, as).status).toBe(expected);
  }
});

test('a node registers itself, but cannot set restricted labels', () => {
  const register = (name, labels) => harness.create('core/v1//nodes', { metadata: { name, labels } }, as);
  expect(register('three', {}).body.message).toContain('node "one" is not allowed to modify node "three"');
  const secret = { 'node-restriction.kubernetes.io/vault': 'yes', 'topology.kubernetes.io/zone': 'a', own: 'x' };
  expect(register('one', secret).body.message).toMatch(
    /is not allowed to set the following labels: node-restriction.kubernetes.io\/vault$/,
  );
  expect(register('one', { own: 'x' }).status).toBe(201);
  const taint = { key: 'a', effect: 'NoSchedule' };
  expect(harness.patch('core/v1//nodes/one', 'merge', { spec: { taints: [taint] } }, as).body.message).toMatch(
    /is not allowed to modify taints$/,
  );
});

test('a node creates mirror pods and gets tokens for its own pods', () => {
  const mirror = { 'kubernetes.io/config.mirror': 'x' };
  const made = (metadata, spec = {}) => {
    const own = pod('static', { nodeName: 'one', ...spec });
    return harness.create(pods, { ...own, metadata: { ...own.metadata, ...metadata } }, as);
  };
  expect(made({}).body.message).toContain('node "one" can only create mirror pods');
  expect(made({ annotations: mirror }, { nodeName: 'two' }).status).toBe(403);
  expect(made({ annotations: mirror }).status).toBe(201);
  const { uid } = harness.get(`${pods}/mine`).body.metadata;
  const ask = (boundObjectRef) => {
    return harness.create('core/v1/default/serviceaccounts/default/token', { spec: { boundObjectRef } }, as);
  };
  expect(ask(undefined).body.message).toMatch(/node requested token not bound to a pod$/);
  expect(ask({ apiVersion: 'v1', kind: 'Pod', name: 'mine', uid }).status).toBe(201);
});

test('a node can change neither its owner references nor pod labels through the status', () => {
  harness.create('core/v1//nodes', { metadata: { name: 'one' } });
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name: 'none', uid: '0' }];
  for (const path of ['core/v1//nodes/one', 'core/v1//nodes/one/status']) {
    expect(harness.patch(path, 'merge', { metadata: { ownerReferences } }, as).body.message).toBe(
      'nodes "one" is forbidden: node "one" is not allowed to modify ownerReferences',
    );
  }
  const refused = (change) => harness.patch(`${pods}/mine/status`, 'merge', change, as).body.message;
  expect(refused({ metadata: { labels: { app: 'admin' } } })).toMatch(
    /node "one" cannot update labels through pod status$/,
  );
  expect(refused({ status: { resourceClaimStatuses: [{ name: 'a', resourceClaimName: 'b' }] } })).toMatch(
    /node "one" cannot update resource claim statues$/,
  );
});

test('a node gets tokens only for audiences that its pod names or that it is authorized for', () => {
  const sources = [{ serviceAccountToken: { path: 't', audience: 'vault' } }];
  harness.create(pods, pod('user', { nodeName: 'one', volumes: [{ name: 'v', projected: { sources } }] }));
  const ask = (name, audiences) => {
    const { uid } = harness.get(`${pods}/${name}`).body.metadata;
    const spec = { audiences, boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid } };
    return harness.create('core/v1/default/serviceaccounts/default/token', { spec }, as);
  };
  expect(ask('user', ['vault']).status).toBe(201);
  expect(ask('mine', ['vault']).body.message).toMatch(
    /system:node:one is not authorized to request tokens for audience "vault"$/,
  );
  expect(ask('user', ['vault', 'other']).body.message).toMatch(/node may only request 0 or 1 audiences$/);
  const rights = 'rbac.authorization.k8s.io/v1/-';
  const rule = { apiGroups: [''], resources: ['vault'], verbs: ['request-serviceaccounts-token-audience'] };
  harness.create(`${rights}/clusterroles`, { metadata: { name: 'r' }, rules: [rule] });
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'r' };
  const subjects = [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: credentials.user }];
  harness.create(`${rights}/clusterrolebindings`, { metadata: { name: 'b' }, roleRef, subjects });
  harness.settle();
  expect(ask('mine', ['vault']).status).toBe(201);
});

test('a node requests certificates in its own name', () => {
  const ask = (name, request) => {
    const spec = { signerName: 'kubernetes.io/kubelet-serving', usages: ['server auth'], request };
    return harness.create('certificates.k8s.io/v1/-/certificatesigningrequests', { metadata: { name }, spec }, as);
  };
  expect(ask('own', certificateRequest('ownNode')).status).toBe(201);
  expect(ask('other', certificateRequest('otherNode')).body.message).toMatch(
    /can only create a node CSR with CN=system:node:one$/,
  );
  // The signer reads the first block, also if it has headers.
  const [own, other] = (['ownNode', 'otherNode'] as const).map((made) =>
    Buffer.from(certificateRequest(made), 'base64').toString(),
  );
  const both = Buffer.from(`${other?.replace('\n', '\nComment: x\n\n')}${own}`).toString('base64');
  expect(ask('both', both).status).toBe(403);
});

test('a node can change only the size and conditions of a claim', () => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const claims = 'core/v1/default/persistentvolumeclaims';
  harness.create(claims, { metadata: { name: 'data' }, spec });
  harness.create(
    pods,
    pod('user', { nodeName: 'one', volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] }),
  );
  const write = (change) => harness.patch(`${claims}/data/status`, 'merge', change, as);
  expect(write({ status: { capacity: { storage: '2Gi' } } }).status).toBe(200);
  expect(write({ metadata: { labels: { a: 'b' } } }).body.message).toMatch(
    /fields other than status.quantity and status.conditions$/,
  );
});

test("a late write of one of the cluster's own kubelets does not change the phase of an ended pod", () => {
  const own = { credentials: { ...credentials, type: 'component', groups: ['system:masters'] } } as const;
  const conditions = [{ type: 'Ready', status: 'False', observedGeneration: 1 }];
  const report = (phase: string, who = {}): string =>
    harness.patch(`${pods}/mine/status`, 'merge', { status: { phase, conditions } }, who).body.status.phase;
  expect([report('Succeeded', own), report('Failed', own), report('Running', own)]).toEqual(Array(3).fill('Succeeded'));
  expect(report('Running')).toBe('Running');
});
