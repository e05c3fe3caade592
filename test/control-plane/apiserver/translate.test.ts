/** The user of a request and the impersonated user, which the gateway reads from headers and the certificate. */
import { expect, test } from 'vitest';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { translateRequest } from '../../../src/control-plane/apiserver/requests/gateway/translate.ts';
import { asYaml } from '../../../src/kubernetes/http/yaml-response.ts';
import type { HttpRequest } from '../../../src/kubernetes/ports/listener-port.ts';

const jane = { user: 'jane', groups: ['dev'] };

function translated(parts: Partial<HttpRequest>): ReturnType<typeof translateRequest> {
  const target = '/api/v1/namespaces/default/pods';
  return translateRequest({ method: 'GET', target, headers: {}, body: new Uint8Array(0), certificate: null, ...parts });
}

test('credentials are a token, else a certificate, else nothing', () => {
  const headers = { authorization: 'Bearer abc' };
  expect(translated({ headers, certificate: jane })).toMatchObject({
    request: { credentials: { type: 'bearer', token: 'abc' } },
  });
  expect(translated({ certificate: jane })).toMatchObject({
    request: { credentials: { type: 'certificate', ...jane } },
  });
  expect(translated({})).toMatchObject({ request: { credentials: { type: 'anonymous' } } });
});

test('an invalid certificate is rejected unless the request has a bearer token', () => {
  expect(translated({ isCertificateFalse: true })).toMatchObject({ type: 'refuse', response: { status: 401 } });
  const headers = { authorization: 'Bearer abc' };
  expect(translated({ headers, isCertificateFalse: true }).type).toBe('call');
});

test('an unknown method is rejected before an invalid certificate', () => {
  const target = '/api/v1/namespaces/default/pods/web';
  const statusOf = (method: string, isCertificateFalse: boolean): unknown => {
    const translation = translated({ method, target, isCertificateFalse });
    return translation.type === 'refuse' ? translation.response.status : translation.type;
  };
  expect([statusOf('BREW', true), statusOf('POST', true), statusOf('POST', false)]).toEqual([405, 401, 'call']);
});

test('impersonation headers are parsed value by value', () => {
  const lists = {
    'impersonate-user': ['jane'],
    'impersonate-group': ['dev', 'ops, night'],
    'impersonate-extra-example.com%2fproject': ['a', 'b'],
  };
  const impersonation = {
    user: 'jane',
    uid: '',
    groups: ['dev', 'ops, night'],
    extra: { 'example.com/project': ['a', 'b'] },
  };
  expect(translated({ lists })).toMatchObject({ request: { type: 'resource', impersonation } });
  expect(translated({ lists, target: '/version' })).toMatchObject({ request: { type: 'nonResource', impersonation } });
  expect(translated({ lists: { 'impersonate-other': ['x'] } })).not.toHaveProperty('request.impersonation');
});

test.each([
  ['OPTIONS', '/api/v1/pods'],
  ['TRACE', '/version'],
])('%s of %s is not allowed', (method, target) => {
  const translation = translated({ method, target });
  expect(translation).toMatchObject({ type: 'refuse', response: { status: 405 } });
  if (translation.type === 'refuse') expect(utf8Text(translation.response.bytes)).toContain('"MethodNotAllowed"');
});

test('responds in YAML if the client accepts nothing else', () => {
  expect(translated({ headers: { accept: 'application/yaml' } })).toMatchObject({ type: 'call', isYaml: true });
  expect(translated({ headers: { accept: 'application/json, application/yaml' } })).toMatchObject({ isYaml: false });
  const response = { contentType: 'application/json', bytes: utf8('{"kind":"Pod","metadata":{"name":"a"}}') };
  const yaml = asYaml(response);
  expect([yaml.contentType, utf8Text(yaml.bytes)]).toEqual(['application/yaml', 'kind: Pod\nmetadata:\n  name: a\n']);
  const text = { contentType: 'text/plain', bytes: utf8('ok') };
  expect(asYaml(text)).toBe(text);
});

test.each([
  ['/api/v1/namespaces/default/pods', 'refuse', undefined],
  ['/apis/wardle.example.com/v1/namespaces/default/flunders', 'call', 415],
])('an unknown body content type, for %s: %s', (target, type, code) => {
  const headers = { 'content-type': 'text/csv' };
  const translation = translated({ method: 'POST', target, headers, body: utf8('a,b') });
  expect(translation.type).toBe(type);
  const { request } = translation as unknown as {
    readonly request?: { readonly objection?: { readonly code: number } };
  };
  expect(request?.objection?.code).toBe(code);
});
