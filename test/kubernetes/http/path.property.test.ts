/** Paths and queries can be formatted and parsed again, for any names. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ResourceRequestInfo } from '../../../src/kubernetes/api/request.ts';
import { StatusError } from '../../../src/kubernetes/api/status.ts';
import { parseTarget } from '../../../src/kubernetes/http/path.ts';
import { parseQuery, valueOf, valuesOf } from '../../../src/kubernetes/http/query.ts';

const name = fc.string({ minLength: 1, unit: 'binary' });
const word = fc.constantFrom('pods', 'deployments', 'nodes', 'x');
const methods = { get: 'GET', create: 'POST', update: 'PUT', patch: 'PATCH', delete: 'DELETE' } as const;

const named = fc.record({
  verb: fc.constantFrom(...(Object.keys(methods) as (keyof typeof methods)[])),
  group: fc.constantFrom('', 'apps', 'example.com'),
  version: fc.constantFrom('v1', 'v1beta1'),
  resource: word,
  subresource: fc.constantFrom('', 'status', 'log'),
  namespace: fc.oneof(fc.constant(''), name),
  name,
});

function pathOf(request: Omit<ResourceRequestInfo, 'type' | 'verb'>): string {
  const { group, version, namespace, resource, name, subresource } = request;
  const place = namespace === '' ? [] : ['namespaces', namespace];
  const root = group === '' ? ['api'] : ['apis', group];
  const segments = [...root, version, ...place, resource, name, subresource].filter((segment) => segment !== '');
  return `/${segments.map(encodeURIComponent).join('/')}`;
}

test('a request for a named object round-trips through its path', async () => {
  await fc.assert(
    fc.property(named, (request) => {
      const { info } = parseTarget(methods[request.verb], pathOf(request));
      expect(info).toEqual({ type: 'resource', ...request } satisfies ResourceRequestInfo);
    }),
  );
});

test('a request for a collection round-trips through its path', async () => {
  const verbs = { list: 'GET', create: 'POST', deletecollection: 'DELETE' } as const;
  const collection = fc.tuple(named, fc.constantFrom(...(Object.keys(verbs) as (keyof typeof verbs)[])));
  await fc.assert(
    fc.property(collection, ([request, verb]) => {
      const wanted = { ...request, name: '', subresource: '', verb };
      expect(parseTarget(verbs[verb], pathOf(wanted)).info).toEqual({ type: 'resource', ...wanted });
    }),
  );
});

test('any target is parsed or refused as a bad request', async () => {
  const target = fc.array(
    fc.constantFrom('/', 'api', 'apis', 'v1', 'namespaces', 'watch', 'pods', '%2F', '%', '?', '&', '=', 'a'),
    { maxLength: 10 },
  );
  await fc.assert(
    fc.property(fc.constantFrom('GET', 'POST', 'DELETE'), target, (method, parts) => {
      try {
        parseTarget(method, `/${parts.join('')}`);
      } catch (error) {
        expect(error).toBeInstanceOf(StatusError);
      }
    }),
  );
});

test('a query round-trips through its string form', async () => {
  const text = fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('valueOf', '__proto__', 'constructor'));
  await fc.assert(
    fc.property(fc.array(fc.tuple(text, text), { maxLength: 5 }), (pairs) => {
      const line = pairs.map(([key, value]) => `${encodeURIComponent(key)}=${encodeURIComponent(value)}`).join('&');
      const query = parseQuery(line);
      for (const [key] of pairs) {
        const values = pairs.flatMap(([other, value]) => (other === key ? [value] : []));
        expect(valuesOf(query, key)).toEqual(values);
        expect(valueOf(query, key)).toBe(values[0]);
      }
    }),
  );
});
