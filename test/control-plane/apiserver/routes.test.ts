/** Paths, methods and empty bodies, from the HTTP request to the response that kube-apiserver gives. */
import { beforeAll, expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { translateRequest } from '../../../src/control-plane/apiserver/requests/gateway/translate.ts';
import { configMap, Harness, resourceRequest } from './harness.ts';

const maps = '/api/v1/namespaces/default/configmaps';
let harness: Harness;

beforeAll(() => {
  harness = new Harness();
  harness.create('core/v1/default/configmaps', configMap('a'));
});

function codeOf(method: string, target: string, type = 'merge-patch+json', text = '{}'): number {
  const headers = { 'content-type': `application/${method === 'PATCH' ? type : 'json'}` };
  const translation = translateRequest({ method, target, headers, body: utf8(text), certificate: null });
  if (translation.type === 'refuse') return translation.response.status;
  return harness.call({ ...translation.request, credentials: resourceRequest('get', 'core/v1/-/nodes').credentials })
    .status;
}

test.each([
  ['GET', '/api/v1/namespaces/default/status', 200],
  ['GET', '/api/v1/namespaces/default/status/more', 404],
  ['GET', '/api/v1/namespaces/default/namespaces', 404],
  ['PUT', '/api/v1/namespaces/default/nodes', 404],
  ['POST', '/api/v1/configmaps/a', 404],
  ['GET', '/api/v1/bindings', 404],
  ['GET', '/apis/authentication.k8s.io/v1/tokenreviews/a', 404],
  ['POST', '/apis/authentication.k8s.io/v1/tokenreviews/a', 404],
  ['POST', `${maps}/a`, 405],
  ['PUT', maps, 405],
  ['PATCH', '/api/v1/configmaps', 405],
])('%s of %s gets %d', (method, target, code) => {
  expect(codeOf(method, target)).toBe(code);
});

test('null is an empty patch, and no options of a deletion', () => {
  const types = ['json-patch+json', 'strategic-merge-patch+json', 'merge-patch+json'];
  expect(types.map((type) => codeOf('PATCH', `${maps}/a`, type, 'null'))).toEqual([200, 200, 400]);
  expect(codeOf('DELETE', `${maps}/a?dryRun=All`, '', 'null')).toBe(200);
});

test.each([
  ['Cluster', 'namespaces'],
  ['Namespaced', 'namespaces/default/namespaces'],
])('a custom resource with the scope %s can have the name namespaces', (scope, collection) => {
  const group = `${scope.toLowerCase()}.example.com`;
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
  harness.create('apiextensions.k8s.io/v1/-/customresourcedefinitions', {
    metadata: { name: `namespaces.${group}` },
    spec: { group, scope, names: { plural: 'namespaces', kind: 'Space' }, versions },
  });
  harness.settle(200);
  const object = JSON.stringify({ apiVersion: `${group}/v1`, kind: 'Space', metadata: { name: 'a' } });
  expect(codeOf('POST', `/apis/${group}/v1/${collection}`, '', object)).toBe(201);
  expect(codeOf('GET', `/apis/${group}/v1/${collection}/a`)).toBe(200);
});
