/**
 * The request that an extension API server receives: that of the client, without headers by which the client could
 * claim another identity, and with the identity that the API server has determined.
 */
import { expect, test } from 'vitest';
import { utf8 } from '../../../../src/base/bytes.ts';
import { forwardedRequest } from '../../../../src/control-plane/apiserver/requests/extensions/forwarded-request.ts';
import type { ResourceRequest } from '../../../../src/kubernetes/protocol/apiserver.ts';

const request: ResourceRequest = {
  type: 'resource',
  verb: 'list',
  group: 'wardle.example.com',
  version: 'v1alpha1',
  resource: 'flunders',
  subresource: '',
  namespace: 'a',
  name: '',
  parameters: { labelSelector: 'a=b c' },
  output: 'object',
  body: null,
  credentials: { type: 'anonymous' },
  userAgent: 'tests',
  fence: null,
};

const user = {
  name: 'Zoë',
  uid: '7',
  groups: ['one', 'two, three'],
  extra: { 'example.com/Scopes': ['x', 'y'] },
};

test('identity headers from the client are never forwarded', () => {
  const headers = {
    accept: 'application/yaml',
    'x-other': 'kept',
    authorization: 'Bearer secret',
    cookie: 'secret',
    'x-remote-user': 'root',
    x_remote_user: 'root',
    'x-remote-group': 'system:masters',
    'x-remote-uid': '0',
    'x-remote-extra-scopes': 'all',
    'impersonate-user': 'root',
    connection: 'x-remote-user',
    'content-length': '5',
  };
  const target = '/apis/wardle.example.com/v1alpha1/namespaces/a/flunders?x=%20';
  const sent = { method: 'GET', target, headers };
  expect(forwardedRequest({ ...request, sent }, { name: 'bob', groups: [] })).toEqual({
    method: 'GET',
    target,
    headers: { accept: 'application/yaml', 'x-other': 'kept', 'x-remote-user': 'bob' },
    body: new Uint8Array(0),
  });
});

test('the user is forwarded in UTF-8, with one header per group', () => {
  expect(forwardedRequest(request, user).headers).toMatchObject({
    'x-remote-user': 'ZoÃ«',
    'x-remote-uid': '7',
    'x-remote-group': ['one', 'two, three'],
    'x-remote-extra-example.com%2FScopes': ['x', 'y'],
  });
});

test.each([
  [{}, 'GET', '/namespaces/a/flunders?labelSelector=a%3Db%20c'],
  [{ verb: 'watch', parameters: {} }, 'GET', '/namespaces/a/flunders?watch=true'],
  [{ verb: 'get', name: 'b', subresource: 'status', parameters: {} }, 'GET', '/namespaces/a/flunders/b/status'],
  [{ verb: 'deletecollection', namespace: '', parameters: {} }, 'DELETE', '/flunders'],
] as const)('a component sends %j as %s %s', (fields, method, path) => {
  const forwarded = forwardedRequest({ ...request, ...fields }, user);
  expect([forwarded.method, forwarded.target]).toEqual([method, `/apis/wardle.example.com/v1alpha1${path}`]);
});

test('a patch is forwarded with its content type', () => {
  const body = { encoding: 'json', patch: 'merge', bytes: utf8('{}') } as const;
  const { method, headers } = forwardedRequest({ ...request, verb: 'patch', name: 'b', body }, user);
  expect([method, headers['content-type']]).toEqual(['PATCH', 'application/merge-patch+json']);
});
