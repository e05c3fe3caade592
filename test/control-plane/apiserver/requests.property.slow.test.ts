/**
 * Every response to a request is an object, a list or a Status, and never an internal error. The requests are made from
 * valid objects with one or two changes, so that they reach as many handlers as possible.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { translateRequest } from '../../../src/control-plane/apiserver/requests/gateway/translate.ts';
import { jsonText } from '../../../src/kubernetes/api/json/json-text.ts';
import type { PatchType } from '../../../src/kubernetes/api/request.ts';
import { builtInRegistry } from '../../../src/kubernetes/kinds/registry.ts';
import type { Credentials, ResourceRequest } from '../../../src/kubernetes/protocol/apiserver.ts';
import { type Ask, Harness, resourceRequest, type Tree } from './harness.ts';
import { httpRequest } from './http-requests.ts';
import { definition, type Seed, seeds, spoilt } from './seeds.ts';

/** `npm run fuzz` asks for more requests, and for others each time unless PROPERTY_SEED is set. */
const requestCount = Number(process.env['FUZZ_REQUESTS'] ?? 10_000);
const fuzzSeed = Number(process.env['PROPERTY_SEED'] ?? Date.now() % 2 ** 31);
const seedOf = (usual: number): number => (process.env['FUZZ_REQUESTS'] === undefined ? usual : fuzzSeed);

const registry = builtInRegistry();
const parameters = fc.dictionary(
  fc.constantFrom(
    'resourceVersion',
    'resourceVersionMatch',
    'limit',
    'continue',
    'labelSelector',
    'fieldSelector',
    'dryRun',
    'fieldValidation',
    'gracePeriodSeconds',
    'propagationPolicy',
    'includeObject',
    'force',
  ),
  fc.constantFrom(
    '',
    '0',
    '1',
    '-1',
    'x',
    'a=b',
    'metadata.name=x',
    'All',
    'Strict',
    'Ignore',
    'Exact',
    'Orphan',
    '%',
    '!a',
  ),
  { maxKeys: 2 },
);
const name = fc.constantFrom(
  'x',
  'x',
  'x',
  'x',
  'y',
  'default',
  'Not Valid',
  '../x',
  'é',
  '__proto__',
  '',
  'a'.repeat(300),
);
const namespace = fc.constantFrom('default', 'default', 'default', 'default', 'kube-system', 'missing', '');
const output = fc.constantFrom('object' as const, 'object' as const, 'table' as const, 'metadata' as const);
const credentials: fc.Arbitrary<Credentials> = fc.oneof(
  { weight: 1, arbitrary: fc.constant<Credentials>({ type: 'certificate', user: 'jane', groups: ['dev'] }) },
  { weight: 18, arbitrary: fc.constant<Credentials>({ type: 'component', user: 'test', groups: ['system:masters'] }) },
  { weight: 1, arbitrary: fc.constant<Credentials>({ type: 'anonymous' }) },
);

function near(seed: Seed): fc.Arbitrary<ResourceRequest> {
  const subresources = registry.resource(seed)?.subresources ?? [{ name: 'status' }, { name: 'scale' }];
  const all = [
    'get',
    'list',
    'create',
    'update',
    'patch',
    'delete',
    'deletecollection',
    'create',
    'patch',
    'update',
  ] as const;
  const subresource = fc.constantFrom('', '', '', 'nonsense', ...subresources.map((each) => each.name));
  const bytes = fc.oneof(
    { weight: 8, arbitrary: spoilt(seed.tree).map((tree) => utf8(jsonText(tree))) },
    { weight: 1, arbitrary: fc.uint8Array({ maxLength: 40 }) },
    { weight: 1, arbitrary: fc.jsonValue().map((tree) => utf8(JSON.stringify(tree))) },
    { weight: 1, arbitrary: jsonPatch },
    {
      weight: 2,
      arbitrary: fc
        .constantFrom('{"target":{"name":"n"},"metadata":{"name":"x"}}', '{"spec":{"replicas":2}}')
        .map(utf8),
    },
  );
  const patch = fc.constantFrom<PatchType>('json', 'merge', 'merge', 'strategic', 'strategic', 'apply');
  const encoding = fc.constantFrom(
    'json' as const,
    'json' as const,
    'json' as const,
    'yaml' as const,
    'protobuf' as const,
  );
  return fc
    .record({
      verb: fc.constantFrom(...all),
      subresource,
      bytes,
      patch,
      encoding,
      name,
      namespace,
      output,
      parameters,
      credentials,
    })
    .map(({ verb, bytes: body, patch: type, ...rest }) => {
      const isCollection =
        rest.subresource === '' && (verb === 'create' || verb === 'list' || verb === 'deletecollection');
      const ask: Ask = { ...rest, body, ...(verb === 'patch' ? { patch: type } : {}) };
      const request = resourceRequest(verb, `${seed.group || 'core'}/v1/-/${seed.resource}`, ask);
      return {
        ...request,
        name: isCollection ? '' : rest.name,
        subresource: rest.subresource,
        namespace: seed.isNamespaced ? rest.namespace : '',
        body: verb === 'get' || verb === 'list' ? null : request.body,
      };
    });
}

const jsonPatch = fc
  .array(
    fc.record({
      op: fc.constantFrom('add', 'remove', 'replace', 'test', 'copy', 'move', 'x'),
      path: fc.constantFrom(
        '',
        '/metadata',
        '/metadata/name',
        '/spec',
        '/spec/containers/0',
        '/spec/template/spec',
        '/data/a',
        '/status',
        '/kind',
      ),
      from: fc.constantFrom('/metadata/labels', '/spec', '/nothing'),
      value: fc.jsonValue({ maxDepth: 2 }),
    }),
    { maxLength: 3 },
  )
  .map((operations) => utf8(JSON.stringify(operations)));

/** A cluster with a custom kind, and with a user who may do much in one namespace and nothing elsewhere. */
function prepared(): Harness {
  const harness = new Harness();
  harness.create('apiextensions.k8s.io/v1/-/customresourcedefinitions', definition);
  harness.create('rbac.authorization.k8s.io/v1/default/rolebindings', {
    metadata: { name: 'dev' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'admin' },
    subjects: [{ kind: 'Group', name: 'dev', apiGroup: 'rbac.authorization.k8s.io' }],
  });
  harness.create('core/v1/default/serviceaccounts', { metadata: { name: 'default' } });
  harness.settle(1_000);
  return harness;
}

/** Kubernetes also answers a Binding without a target with 500. The errors of bugs have a reason. */
function isInternalError(status: number, body: Tree): boolean {
  if (body?.reason === 'InternalError') return true;
  return status === 500 && !(body.reason === undefined && String(body['message']).startsWith('target.'));
}

function checkAnswer(status: number, body: Tree, shown: string): void {
  expect(body.kind, shown).toEqual(expect.any(String));
  if (status >= 400) expect(body, shown).toMatchObject({ kind: 'Status', status: 'Failure', code: status });
  expect(isInternalError(status, body), shown).toBe(false);
}

test('any request is answered with JSON, never with an internal error, and many of them succeed', async () => {
  const harness = prepared();
  const succeeded = new Set<string>();
  const request = fc.constantFrom(...seeds).chain(near);
  await fc.assert(
    fc.property(fc.array(request, { minLength: 10, maxLength: 10 }), (requests) => {
      const calls = requests.map((each) => ({ each, id: harness.begin(each) }));
      for (const { each, id } of calls) {
        const { status, body } = harness.finish(id);
        const sent = new TextDecoder().decode(each.body?.bytes);
        const shown = JSON.stringify({ ...each, body: { ...each.body, bytes: sent }, answer: body }).slice(0, 3_000);
        checkAnswer(status, body, shown);
        if (status < 400) succeeded.add(`${each.resource} ${each.verb}`);
      }
    }),
    { numRuns: Math.round(requestCount * 0.07), seed: seedOf(7) },
  );
  expect(succeeded.size).toBeGreaterThan(80);
});

test('any HTTP request, whatever its URL, headers and body, is answered', async () => {
  const harness = prepared();
  const statuses = new Set<number>();
  await fc.assert(
    fc.property(fc.array(httpRequest, { minLength: 10, maxLength: 10 }), (requests) => {
      for (const request of requests) {
        const shown = JSON.stringify({ ...request, body: new TextDecoder().decode(request.body) }).slice(0, 3_000);
        const translation = translateRequest(request);
        if (translation.type === 'refuse') statuses.add(translation.response.status);
        else if (translation.type === 'open') statuses.add(openedStatus(harness, translation.request, shown));
        else {
          const { status, response, body } = harness.call(translation.request);
          statuses.add(status);
          expect(isInternalError(status, body), `${shown} ${JSON.stringify(body).slice(0, 500)}`).toBe(false);
          const isJson = response.contentType.startsWith('application/json') && translation.request.type === 'resource';
          if (isJson) checkAnswer(status, body, shown);
        }
      }
    }),
    { numRuns: Math.round(requestCount * 0.03), seed: seedOf(11) },
  );
  for (const code of [200, 201, 400, 401, 403, 404, 405, 406, 409, 415, 422]) expect([...statuses]).toContain(code);
});

/** Opens a stream, closes it, and returns what its head said; 0 when there was none yet. */
function openedStatus(harness: Harness, request: ResourceRequest, shown: string): number {
  const watch = harness.open(request);
  const [head] = watch.items;
  const status = head?.type === 'head' ? head.status : 0;
  harness.close(harness.lastId);
  expect(status, shown).not.toBe(500);
  return status;
}
