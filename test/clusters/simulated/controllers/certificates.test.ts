/** CertificateSigningRequests, from the request to the certificate. */
import { expect, test } from 'vitest';
import { signingRequestResource } from '../../../../src/control-plane/controllers/resources.ts';
import type { KubeObject } from '../../../../src/kubernetes/api/object-meta.ts';
import type { CertificateSigningRequest } from '../../../../src/kubernetes/kinds/certificatesigningrequest/types.ts';
import { SimulatedCluster } from './simulated-cluster.ts';

function requestOf(name: string, signerName: string, subject: object, usages: readonly string[]): KubeObject {
  const text = `-----BEGIN CERTIFICATE REQUEST-----\n${JSON.stringify(subject)}\n-----END CERTIFICATE REQUEST-----\n`;
  const request = Buffer.from(text).toString('base64');
  return {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'CertificateSigningRequest',
    metadata: { name },
    spec: { request, signerName, usages, expirationSeconds: 86_400 },
  } as KubeObject;
}

function decided(cluster: SimulatedCluster, request: KubeObject, type: string): CertificateSigningRequest {
  const name = request.metadata.name ?? '';
  const made = cluster.create(signingRequestResource, request);
  cluster.universe.runFor(1_000);
  expect(cluster.get(signingRequestResource, name, '')?.status).toEqual({});
  const conditions = [{ type, status: 'True', reason: 'Test', message: '' }];
  const body = { ...made, status: { conditions } };
  const place = { resource: signingRequestResource, namespace: '', name };
  expect(cluster.call({ verb: 'update', subresource: 'approval', ...place, body }).status).toBe(200);
  cluster.universe.runFor(2_000);
  return cluster.get(signingRequestResource, name, '') as unknown as CertificateSigningRequest;
}

const client = 'kubernetes.io/kube-apiserver-client';
const kubelet = 'kubernetes.io/kube-apiserver-client-kubelet';
const machine = 'threemaster.dev/machine';

test('an approved request is signed with the requested duration and usages', () => {
  const cluster = new SimulatedCluster(1, 1);
  const { status } = decided(cluster, requestOf('ann', client, { commonName: 'ann' }, ['client auth']), 'Approved');
  const certificate = Buffer.from(status?.certificate ?? '', 'base64').toString();
  const order = JSON.parse(certificate.split('\n')[1] ?? '');
  expect(order).toMatchObject({ keyUsage: 0, extendedKeyUsage: ['1.3.6.1.5.5.7.3.2'] });
  expect(order.notAfterMs - order.notBeforeMs).toBe(86_400_000);
  expect(cluster.problems).toEqual([]);
});

test.each([
  ['one that is denied', client, { commonName: 'ann' }, ['client auth'], 'Denied'],
  ['a request for an external signer', 'example.com/own', { commonName: 'ann' }, ['client auth'], 'Approved'],
])('%s is left alone', (_what, signer, subject, usages, type) => {
  const { status } = decided(new SimulatedCluster(1, 2), requestOf('a', signer, subject, usages), type);
  expect(status?.certificate).toBeUndefined();
  expect(status?.conditions?.map((each) => each.type)).toEqual([type]);
});

test.each([
  [client, { commonName: 'ann' }, ['server auth'], 'invalid usage for client certificate: server auth'],
  [
    client,
    { commonName: 'ann', organizations: ['system:masters'] },
    ['client auth'],
    'subject organization system:masters is not allowed',
  ],
  [kubelet, { commonName: 'ann' }, ['client auth'], 'subject organization is not system:nodes'],
  [
    kubelet,
    { commonName: 'system:node:a', organizations: ['system:nodes'] },
    ['client auth'],
    'usages did not match [client auth digital signature key encipherment]',
  ],
  [
    machine,
    { commonName: 'threemaster:machine:10.0.0.2', names: { dns: [], ip: ['10.0.0.2'], email: [], uri: [] } },
    ['digital signature', 'client auth', 'server auth'],
    'subject organization is not system:masters',
  ],
])('a request that %s does not sign fails with a reason', (signer, subject, usages, message) => {
  const { status } = decided(new SimulatedCluster(1, 3), requestOf('a', signer, subject, usages), 'Approved');
  expect(status?.certificate).toBeUndefined();
  const failed = status?.conditions?.find(({ type }) => type === 'Failed');
  expect(failed).toMatchObject({ status: 'True', reason: 'SignerValidationFailure', message });
});

const node = { commonName: 'system:node:a', organizations: ['system:nodes'] };

test('a kubelet certificate is approved automatically if the requester is authorized', () => {
  const cluster = new SimulatedCluster(1, 4);
  const usages = ['digital signature', 'client auth'];
  cluster.create(signingRequestResource, requestOf('joins', kubelet, node, usages));
  cluster.create(signingRequestResource, requestOf('other', kubelet, { commonName: 'ann' }, usages));
  cluster.universe.runFor(3_000);
  const statusOf = (name: string) =>
    (cluster.get(signingRequestResource, name, '') as unknown as CertificateSigningRequest).status;
  expect(statusOf('joins')?.conditions).toMatchObject([{ type: 'Approved', status: 'True', reason: 'AutoApproved' }]);
  expect(statusOf('joins')?.certificate).toBeDefined();
  expect(statusOf('other')).toEqual({});
});
