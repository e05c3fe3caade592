/** The formats of responses and bodies, frames, headers and kubeconfig files. */
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { serviceUnavailable, unauthorized } from '../../../src/kubernetes/api/status-errors.ts';
import { encodingOf, patchTypeOf } from '../../../src/kubernetes/http/content-type.ts';
import { formatKubeconfig, kubeconfig } from '../../../src/kubernetes/http/kubeconfig.ts';
import { negotiate, negotiateDiscovery } from '../../../src/kubernetes/http/negotiation.ts';
import { statusHeaders, warningHeader } from '../../../src/kubernetes/http/status-code.ts';
import { watchFrame } from '../../../src/kubernetes/http/watch-frame.ts';

const table =
  'application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json';
const aggregated =
  'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList,application/json';

test.each([
  ['no header', undefined, { encoding: 'json', form: 'object' }],
  ['kubectl get', table, { encoding: 'json', form: 'table' }],
  ['kubectl create', 'application/vnd.kubernetes.protobuf,application/json', { encoding: 'json', form: 'object' }],
  ['metrics', 'application/vnd.kubernetes.protobuf, */*', { encoding: 'json', form: 'object' }],
  ['yaml preferred', 'application/json;q=0.5, application/yaml', { encoding: 'yaml', form: 'object' }],
  ['a watch', 'application/json;stream=watch', { encoding: 'json', form: 'object' }],
  [
    'metadata only',
    'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1',
    { encoding: 'json', form: 'metadata' },
  ],
  [
    'an unknown form, then a known one',
    'application/json;as=Picture;g=x;v=v1,application/json',
    { encoding: 'json', form: 'object' },
  ],
])('%s is answered as asked', (_, header, want) => {
  expect(negotiate(header, 'resource')).toEqual(want);
});

test('unsupported media types are not acceptable', () => {
  expect(() => negotiate('application/vnd.kubernetes.protobuf', 'resource')).toThrow(
    'only the following media types are accepted: application/json, application/yaml',
  );
  expect(() => negotiate('application/json;q=0', 'resource')).toThrow('only the following');
});

test('a review cannot be returned as a Table', () => {
  const table = 'application/json;as=Table;g=meta.k8s.io;v=v1';
  expect(() => negotiate(table, 'review')).toThrow('only the following media types are accepted');
  expect(negotiate(`${table},application/json`, 'review')).toEqual({ encoding: 'json', form: 'object' });
});

test('protobuf can be offered', () => {
  expect(
    negotiate('application/vnd.kubernetes.protobuf,application/json', 'resource', ['json', 'protobuf']).encoding,
  ).toBe('protobuf');
});

test('discovery is aggregated on request', () => {
  expect(negotiateDiscovery(aggregated)).toBe('v2');
  expect(negotiateDiscovery('application/json')).toBe('json');
});

test('bodies are told apart by content type', () => {
  expect(encodingOf(undefined)).toBe('json');
  expect(encodingOf('Application/JSON; charset=utf-8')).toBe('json');
  expect(encodingOf('application/yaml')).toBe('yaml');
  expect(encodingOf('application/vnd.kubernetes.protobuf')).toBe('protobuf');
  expect(patchTypeOf('application/strategic-merge-patch+json')).toBe('strategic');
  expect(patchTypeOf('application/apply-patch+yaml')).toBe('apply');
  expect(() => encodingOf('text/plain')).toThrow('the body of the request was in an unknown format');
  expect(() => patchTypeOf('application/json')).toThrow('accepted media types include: application/json-patch+json');
});

test('a watch frame is one line', () => {
  expect(utf8Text(watchFrame('ADDED', utf8('{"kind":"Pod"}')))).toBe('{"type":"ADDED","object":{"kind":"Pod"}}\n');
});

test('response headers depend on the outcome', () => {
  expect(statusHeaders(serviceUnavailable('x', 2).status)).toEqual({ 'Retry-After': '2' });
  expect(statusHeaders(unauthorized().status)).toHaveProperty('WWW-Authenticate');
  expect(warningHeader('unknown field "spec.foo"')).toBe('299 - "unknown field \\"spec.foo\\""');
  const beyondLatin = warningHeader('größe \u2013 \u6F22 \u{1F389}') ?? '';
  expect(Buffer.from(beyondLatin, 'latin1').toString()).toBe('299 - "größe \u2013 \u6F22 \u{1F389}"');
  for (const text of ['a\nb', '\u0000', '\u007F', '\u009B']) expect(warningHeader(text)).toBeNull();
});

test('a kubeconfig names server, user and context', () => {
  const config = kubeconfig({
    name: 'c',
    server: 'https://127.0.0.1:1',
    userName: 'admin',
    authorityCertificate: 'CA',
    token: 't',
  });
  expect(parse(formatKubeconfig(config))).toEqual({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1:1', 'certificate-authority-data': 'Q0E=' } }],
    users: [{ name: 'c-admin', user: { token: 't' } }],
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'c-admin' } }],
    'current-context': 'c',
  });
});

test('over plain HTTP a kubeconfig says not to verify', () => {
  const [entry] = kubeconfig({ name: 'c', server: 'http://127.0.0.1:1', userName: 'admin' }).clusters;
  expect(entry?.cluster).toEqual({ server: 'http://127.0.0.1:1', 'insecure-skip-tls-verify': true });
});
