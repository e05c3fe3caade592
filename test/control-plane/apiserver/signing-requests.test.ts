/** The permissions that are needed to approve, deny and sign CertificateSigningRequests. */
import { expect, test } from 'vitest';
import type { Credentials } from '../../../src/kubernetes/protocol/apiserver.ts';
import { certificateRequest } from './certificate-requests.ts';
import { Harness, type Tree } from './harness.ts';

const path = 'certificates.k8s.io/v1/-/certificatesigningrequests';
const pem = Buffer.from('-----BEGIN CERTIFICATE REQUEST-----\nAA==\n-----END CERTIFICATE REQUEST-----\n').toString(
  'base64',
);
const approved = { type: 'Approved', status: 'True', reason: 'Test' };
const ann: Credentials = { type: 'component', user: 'ann', groups: ['dev'] };

function request(spec: object = {}): Tree {
  return {
    metadata: { name: 'a' },
    spec: { request: pem, signerName: 'example.com/own', usages: ['client auth'], ...spec },
  };
}

function allowed(harness: Harness, rules: readonly object[]): void {
  const rights = 'rbac.authorization.k8s.io/v1/-';
  harness.create(`${rights}/clusterroles`, { metadata: { name: 'r' }, rules });
  harness.create(`${rights}/clusterrolebindings`, {
    metadata: { name: 'b' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'r' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'ann' }],
  });
  harness.settle();
}

const group = { apiGroups: ['certificates.k8s.io'] };
const mayWrite = [
  { ...group, resources: ['certificatesigningrequests'], verbs: ['create', 'get', 'update'] },
  { ...group, resources: ['certificatesigningrequests/approval'], verbs: ['update'] },
];

test("the server sets a CSR's requester, and its spec is immutable", () => {
  const harness = new Harness();
  allowed(harness, mayWrite);
  const made = harness.create(path, request({ username: 'eve', groups: ['system:masters'] }), { credentials: ann });
  expect(made.body.spec).toMatchObject({ username: 'ann', groups: ['dev', 'system:authenticated'] });
  const changed = { ...made.body, spec: { ...made.body.spec, signerName: 'example.com/other' } };
  expect(harness.update(`${path}/a`, changed).body.spec.signerName).toBe('example.com/own');
  expect(
    harness.list(path, { parameters: { fieldSelector: 'spec.signerName=example.com/own' } }).body.items,
  ).toHaveLength(1);
  expect(harness.list(path, { parameters: { fieldSelector: 'spec.signerName=x' } }).body.items).toEqual([]);
});

test("approval requires the approve permission for the signer's name or domain", () => {
  const harness = new Harness();
  allowed(harness, mayWrite);
  const made = harness.create(path, request(), { credentials: ann });
  const body = { ...made.body, status: { conditions: [approved] } };
  const refused = harness.update(`${path}/a/approval`, body, { credentials: ann });
  expect(refused.body).toMatchObject({ code: 403, reason: 'Forbidden' });
  expect(refused.body.message).toContain('user not permitted to approve requests with signerName "example.com/own"');
  const signers = { ...group, resources: ['signers'], resourceNames: ['example.com/*'], verbs: ['approve'] };
  harness.patch('rbac.authorization.k8s.io/v1/-/clusterroles/r', 'merge', { rules: [...mayWrite, signers] });
  harness.settle();
  const { status } = harness.update(`${path}/a/approval`, body, { credentials: ann }).body;
  expect(status.conditions).toEqual([
    { ...approved, lastUpdateTime: expect.any(String), lastTransitionTime: expect.any(String) },
  ]);
});

test('approving and signing are separate, and a decision is final', () => {
  const harness = new Harness();
  const made = harness.create(path, request()).body;
  const certificate = btoa('-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n');
  const write = (part: string, status: object) =>
    harness.update(`${path}/a/${part}`, { ...harness.get(`${path}/a`).body, status }).body;
  expect(write('status', { conditions: [approved] }).message).toContain(
    'updates may not add a condition of type "Approved"',
  );
  expect(write('approval', { conditions: [approved], certificate }).status.certificate).toBeUndefined();
  expect(write('approval', { conditions: [] }).message).toContain(
    'updates may not remove a condition of type "Approved"',
  );
  expect(write('status', { conditions: [approved], certificate }).status.certificate).toBe(certificate);
  const again = write('status', { conditions: [approved], certificate: made.spec.request });
  expect(again.message).toContain('updates may not modify existing certificate content');
});

test('an invalid CSR is rejected with all validation errors', () => {
  const harness = new Harness();
  const wrong = request({ request: 'AAAA', usages: ['magic'], signerName: 'own', expirationSeconds: 60 });
  const { message } = harness.create(path, wrong).body;
  expect(message).toContain('spec.request: Invalid value: "AAAA": PEM block type must be CERTIFICATE REQUEST');
  expect(message).toContain('spec.usages[0]: Unsupported value: "magic"');
  expect(message).toContain('spec.signerName: Invalid value: "own": must be a fully qualified domain and path');
  expect(message).toContain(
    'spec.expirationSeconds: Invalid value: 60: may not specify a duration less than 600 seconds',
  );
});

test('a CSR for an administrator certificate is rejected', () => {
  const harness = new Harness();
  const ask = (signerName: string, made: 'master' | 'ownNode') =>
    harness.create(path, request({ signerName, request: certificateRequest(made) })).body;
  const signer = 'kubernetes.io/kube-apiserver-client';
  expect(ask(signer, 'master').message).toBe(
    `certificatesigningrequests.certificates.k8s.io "a" is forbidden: use of ${signer} signer with system:masters group is not allowed`,
  );
  expect(ask(signer, 'ownNode').kind).toBe('CertificateSigningRequest');
});

test('a name that is not a valid path segment is checked last', () => {
  const fields = (spec: object): string[] =>
    new Harness()
      .create(path, { ...request(spec), metadata: { name: 'a/b' } })
      .body.details.causes.map(({ field }: Tree) => field);
  expect([fields({ signerName: '' }), fields({})]).toEqual([['spec.signerName'], ['metadata.name']]);
});

test('a signer owns no conditions, and an approver no certificate', () => {
  const harness = new Harness();
  harness.create(path, request());
  const apply = (part: string, status: object): Tree => {
    const type = { apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest' };
    const body = { ...type, metadata: { name: 'a' }, status };
    return harness.patch(`${path}/a/${part}`, 'apply', body, { parameters: { fieldManager: part } }).body;
  };
  apply('approval', { conditions: [approved], certificate: pem });
  const { managedFields } = apply('status', { conditions: [{ ...approved, reason: 'Other' }] }).metadata;
  expect(managedFields.map(({ manager, fieldsV1 }: Tree) => [manager, Object.keys(fieldsV1['f:status'])])).toEqual([
    ['approval', ['f:conditions']],
  ]);
});

test('a signer that repeats the approval adds a condition', () => {
  const harness = new Harness();
  harness.create(path, request());
  harness.patch(`${path}/a/approval`, 'merge', { status: { conditions: [approved] } });
  const { message } = harness.patch(`${path}/a/status`, 'merge', { status: { conditions: [approved, approved] } }).body;
  expect(message).toContain('updates may not add a condition of type "Approved"');
});
