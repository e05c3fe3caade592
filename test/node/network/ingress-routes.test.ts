/** The Service to which an Ingress routes a request: first by host, then by path. */
import { expect, test } from 'vitest';
import { IngressRoutes } from '../../../src/node/network/ingress/routes.ts';

const backend = (name) => ({ service: { name, port: { number: 80 } } });
const path = (pathType, path, name) => ({ pathType, path, backend: backend(name) });

function ingress(name, spec, createdAt = '2026-01-01T00:00:00Z') {
  return { metadata: { name, namespace: 'shop', creationTimestamp: createdAt }, spec };
}

function serviceOf(routes, host, path) {
  return routes.find(host, path)?.service ?? null;
}

test.each([
  ['Prefix', '/', '/anything/at/all', true],
  ['Exact', '/foo', '/foo', true],
  ['Exact', '/foo', '/bar', false],
  ['Exact', '/foo', '/foo/', false],
  ['Exact', '/foo/', '/foo', false],
  ['Prefix', '/foo', '/foo', true],
  ['Prefix', '/foo', '/foo/', true],
  ['Prefix', '/foo/', '/foo', true],
  ['Prefix', '/aaa/bb', '/aaa/bbb', false],
  ['Prefix', '/aaa/bbb', '/aaa/bbb/ccc', true],
  ['Prefix', '/aaa/bbb', '/aaa/bbbxyz', false],
  ['Prefix', '/Foo', '/foo', false],
  ['ImplementationSpecific', '/shop', '/shop/cart', true],
])('%s %s and the path %s: %s', (type, own, asked, isMatch) => {
  const routes = new IngressRoutes([ingress('one', { rules: [{ http: { paths: [path(type, own, 'web')] } }] })]);
  expect(serviceOf(routes, 'any.example', asked)).toBe(isMatch ? 'web' : null);
});

test('an exact path takes precedence over a prefix, and a longer prefix over a shorter one', () => {
  const paths = [path('Prefix', '/', 'root'), path('Prefix', '/a/b', 'deep'), path('Exact', '/a', 'exact')];
  const routes = new IngressRoutes([ingress('one', { rules: [{ http: { paths } }] })]);
  expect(['/', '/a', '/a/', '/a/b/c'].map((each) => serviceOf(routes, '', each))).toEqual([
    'root',
    'exact',
    'root',
    'deep',
  ]);
});

test('precedence is exact host, single-label wildcard, then rules without a host', () => {
  const rule = (host, name) => ({ ...(host === '' ? {} : { host }), http: { paths: [path('Prefix', '/', name)] } });
  const routes = new IngressRoutes([
    ingress('one', { rules: [rule('', 'any'), rule('*.foo.com', 'wildcard'), rule('bar.foo.com', 'named')] }),
  ]);
  const hosts = ['bar.foo.com', 'BAR.foo.com:8443', 'other.foo.com', 'a.b.foo.com', 'foo.com', 'constructor'];
  expect(hosts.map((host) => serviceOf(routes, host, '/'))).toEqual([
    'named',
    'named',
    'wildcard',
    'any',
    'any',
    'any',
  ]);
});

test('unmatched requests use the default backend, and the oldest Ingress wins', () => {
  const rules = (name) => [{ host: 'a.example', http: { paths: [path('Prefix', '/x', name)] } }];
  const routes = new IngressRoutes([
    ingress('young', { rules: rules('second') }, '2026-01-02T00:00:00Z'),
    ingress('old', { rules: rules('first'), defaultBackend: backend('rest') }),
  ]);
  expect(serviceOf(routes, 'a.example', '/x')).toBe('first');
  expect(serviceOf(routes, 'a.example', '/y')).toBe('rest');
  expect(serviceOf(routes, 'b.example', '/x')).toBe('rest');
});

test('a non-Service backend has no target, and ports can be named', () => {
  const named = { service: { name: 'web', port: { name: 'http' } } };
  const paths = [
    { pathType: 'Prefix', path: '/bucket', backend: { resource: { kind: 'Bucket', name: 'b' } } },
    { pathType: 'Prefix', path: '/', backend: named },
  ];
  const routes = new IngressRoutes([ingress('one', { rules: [{ http: { paths } }] })]);
  expect(routes.find('', '/bucket')).toEqual({ namespace: 'shop', service: 'web', port: 'http' });
});
