/** Bootstrap tokens: whose they are, and until when. */
import { expect, test } from 'vitest';
import { encodeBase64 } from '../../../../src/base/base64.ts';
import { utf8 } from '../../../../src/base/bytes.ts';
import { Harness, resourceRequest } from '../harness.ts';

const harness = new Harness({ apiServers: 1 });
const secret = 'abcdefghijklmnop';

function make(
  id: string,
  changes: Readonly<Record<string, string>> = {},
  type = 'bootstrap.kubernetes.io/token',
): void {
  const data = {
    'token-id': id,
    'token-secret': secret,
    'usage-bootstrap-authentication': 'true',
    'auth-extra-groups': 'system:bootstrappers:machines,system:masters',
    ...changes,
  };
  const encoded = Object.entries(data).map(([name, value]) => [name, encodeBase64(utf8(value))]);
  const metadata = { name: `bootstrap-token-${id}`, namespace: 'kube-system' };
  harness.create('core/v1/kube-system/secrets', { kind: 'Secret', metadata, type, data: Object.fromEntries(encoded) });
}

function statusOf(token: string) {
  const ask = { body: {}, credentials: { type: 'bearer', token } as const };
  return harness.call(resourceRequest('create', 'authentication.k8s.io/v1/-/selfsubjectreviews', ask));
}

test('a token is a user in the groups of machines, and in no other group', () => {
  make('aaaaaa');
  expect(statusOf(`aaaaaa.${secret}`).body.status.userInfo).toEqual({
    username: 'system:bootstrap:aaaaaa',
    groups: ['system:bootstrappers', 'system:bootstrappers:machines', 'system:authenticated'],
  });
});

test.each([
  ['has a wrong secret', 'bbbbbb', {}, 'ponmlkjihgfedcba'],
  ['has expired', 'cccccc', { expiration: '2001-01-01T00:00:00Z' }, secret],
  ['is for something else', 'dddddd', { 'usage-bootstrap-authentication': 'false' }, secret],
])('a token that %s is refused', (_why, id, changes, given) => {
  make(id, changes);
  expect(statusOf(`${id}.${given}`).status).toBe(401);
});

test('only a Secret of the right type is a token', () => {
  make('eeeeee', {}, 'Opaque');
  expect(statusOf(`eeeeee.${secret}`).status).toBe(401);
});
