/**
 * An admission webhook can patch any field. Whatever it does to the identity of an object, the API server refuses it or
 * restores the field: the store has the same object as before, and no invariant of its writes fails.
 */
import { expect, test } from 'vitest';
import { encodeBase64 } from '../../../../src/base/base64.ts';
import { utf8 } from '../../../../src/base/bytes.ts';
import { Harness, pod, type Tree } from '../harness.ts';

const url = 'https://127.0.0.1:9443/hook';

const tamperings: readonly object[] = [
  { op: 'replace', path: '/metadata/name', value: 'other' },
  { op: 'remove', path: '/metadata/name' },
  { op: 'add', path: '/metadata/namespace', value: 'kube-system' },
  { op: 'add', path: '/metadata/uid', value: '5eaf1b2e-0000-4000-8000-000000000000' },
  { op: 'remove', path: '/metadata/uid' },
  { op: 'add', path: '/metadata/creationTimestamp', value: '2001-01-01T00:00:00Z' },
  { op: 'add', path: '/metadata/creationTimestamp', value: null },
  { op: 'remove', path: '/metadata/deletionTimestamp' },
  { op: 'add', path: '/metadata/generation', value: 0 },
  { op: 'add', path: '/metadata/resourceVersion', value: '1' },
  { op: 'replace', path: '/kind', value: 'Secret' },
  { op: 'replace', path: '/apiVersion', value: 'v2' },
  { op: 'replace', path: '/metadata', value: {} },
];

const kinds: readonly (readonly [string, object, readonly string[]])[] = [
  ['core/v1/default/pods', pod('one'), ['', '/status', '/resize', '/ephemeralcontainers']],
  [
    'apps/v1/default/deployments',
    {
      metadata: { name: 'one' },
      spec: {
        replicas: 1,
        selector: { matchLabels: { app: 'a' } },
        template: { metadata: { labels: { app: 'a' } }, spec: { containers: [{ name: 'c', image: 'i' }] } },
      },
    },
    ['', '/status', '/scale'],
  ],
  ['core/v1/-/namespaces', { metadata: { name: 'one' } }, ['', '/status', '/finalize']],
];

test.each(kinds)('a webhook cannot change the identity of one of %s', (path, object, parts) => {
  for (const tampering of tamperings) {
    let isActive = false;
    const hook = (review: Tree): object => {
      const { apiVersion, kind, request } = review;
      const patch = encodeBase64(utf8(JSON.stringify([tampering])));
      const changes = isActive ? { patchType: 'JSONPatch', patch } : {};
      return { apiVersion, kind, response: { uid: request.uid, allowed: true, ...changes } };
    };
    const harness = new Harness({ webhooks: new Map([[url, hook]]) });
    harness.create('admissionregistration.k8s.io/v1/-/mutatingwebhookconfigurations', {
      metadata: { name: 'tampering' },
      webhooks: [
        {
          name: 'tampering.example.com',
          clientConfig: { url },
          rules: [{ operations: ['*'], apiGroups: ['*'], apiVersions: ['*'], resources: ['*/*'] }],
          sideEffects: 'None',
          admissionReviewVersions: ['v1'],
        },
      ],
    });
    harness.settle();
    const created = harness.create(path, { ...object, metadata: { name: 'one', finalizers: ['example.com/held'] } });
    expect(created.body.message ?? created.status).toBe(201);
    harness.delete(`${path}/one`);
    const before = harness.get(`${path}/one`).body;
    isActive = true;
    for (const part of parts) {
      const present = harness.get(`${path}/one${part === '/scale' ? part : ''}`).body;
      const labelled = { ...present, metadata: { ...present.metadata, labels: { part: `x${part.length}` } } };
      const { status, body } = harness.update(`${path}/one${part}`, labelled);
      expect(body.message ?? '', `${path}${part} ${JSON.stringify(tampering)} ${status}`).not.toMatch(/\{"key":/);
    }
    const { metadata, kind, apiVersion } = harness.get(`${path}/one`).body;
    const { name, namespace, uid, creationTimestamp, deletionTimestamp } = before.metadata;
    expect({ kind, apiVersion }).toEqual({ kind: before.kind, apiVersion: before.apiVersion });
    expect(metadata).toMatchObject({ name, uid, creationTimestamp, deletionTimestamp });
    expect(metadata.namespace).toBe(namespace);
  }
});
