/**
 * Goal: an API server always knows whether an extension API server is available and what it serves. Method: a function
 * replaces the server. Its APIService, Service and endpoints are created one after another.
 */
import { expect, test } from 'vitest';
import { utf8Text } from '../../../../src/base/bytes.ts';
import { unsupportedMediaType } from '../../../../src/kubernetes/api/status-errors.ts';
import type {
  ForwardedAnswer,
  ForwardedRequest,
} from '../../../../src/kubernetes/simulated-ports/simulated-extensions.ts';
import { Harness, resourceRequest, type Tree } from '../harness.ts';

const group = 'wardle.example.com';
const path = `/apis/${group}/v1alpha1`;
const registrations = 'apiregistration.k8s.io/v1/-/apiservices';

function registration(): Tree {
  const spec = {
    service: { namespace: 'default', name: 'api' },
    group,
    version: 'v1alpha1',
    groupPriorityMinimum: 2000,
    versionPriority: 15,
  };
  const name = `${spec.version}.${spec.group}`;
  return { apiVersion: 'apiregistration.k8s.io/v1', kind: 'APIService', metadata: { name }, spec };
}

const externalName = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'api', namespace: 'default' },
  spec: { type: 'ExternalName', externalName: 'wardle.example.com' },
};

function respond({ target }: ForwardedRequest): ForwardedAnswer {
  const resources = [
    {
      name: 'flunders',
      singularName: 'flunder',
      namespaced: true,
      kind: 'Flunder',
      verbs: ['get'],
      shortNames: ['fl'],
    },
    { name: 'flunders/scale', namespaced: true, group: 'autoscaling', version: 'v1', kind: 'Scale', verbs: ['get'] },
  ];
  const document = `apis/${group}/v1alpha1`;
  const serverRelativeURL = `/openapi/v3/${document}?hash=1`;
  if (target === path) return { body: { kind: 'APIResourceList', resources } };
  if (target === '/openapi/v3') return { body: { paths: { [document]: { serverRelativeURL } } } };
  return { body: { kind: 'Flunder', metadata: { name: target } } };
}

function availability(harness: Harness): Tree {
  const { body } = harness.get(`${registrations}/v1alpha1.${group}`);
  return (body.status.conditions ?? [{}])[0];
}

const aggregated = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';

function discoveredGroup(harness: Harness): Tree {
  const { body } = harness.path('/apis', aggregated);
  return body.items.find(({ metadata }: Tree) => metadata.name === group);
}

test('the Available condition reports what is missing, and discovery lists what is served', () => {
  const extensions = new Map<string, typeof respond>();
  const harness = new Harness({ extensions });
  harness.create(registrations, registration());
  harness.settle();
  expect(availability(harness)).toMatchObject({
    status: 'False',
    reason: 'ServiceNotFound',
    message: 'service/api in "default" is not present',
  });
  expect(harness.path(path)).toMatchObject({ status: 503, body: { message: 'service unavailable' } });
  expect(discoveredGroup(harness).versions).toEqual([{ version: 'v1alpha1', resources: [], freshness: 'Stale' }]);

  harness.create('core/v1/default/services', externalName);
  harness.settle();
  const url = `https://api.default.svc:443${path}`;
  expect(availability(harness)).toMatchObject({
    reason: 'FailedDiscoveryCheck',
    message: `failing or missing response from ${url}: Get "${url}": dial tcp api.default.svc:443: connect: connection refused`,
  });

  extensions.set('https://api.default.svc:443', respond);
  harness.settle(2_000);
  expect(availability(harness)).toMatchObject({ status: 'True', reason: 'Passed', message: 'all checks passed' });
  expect(harness.path(path).body.kind).toBe('APIResourceList');
  expect(harness.path(`/apis/${group}`).body.preferredVersion.version).toBe('v1alpha1');
  expect(harness.path('/openapi/v3').body.paths[`apis/${group}/v1alpha1`].serverRelativeURL).toContain('hash=1');
  const kind = { group, version: 'v1alpha1', kind: 'Flunder' };
  const scale = { group: 'autoscaling', version: 'v1', kind: 'Scale' };
  expect(discoveredGroup(harness).versions).toEqual([
    {
      version: 'v1alpha1',
      freshness: 'Current',
      resources: [
        {
          resource: 'flunders',
          responseKind: kind,
          scope: 'Namespaced',
          singularResource: 'flunder',
          verbs: ['get'],
          shortNames: ['fl'],
          subresources: [{ subresource: 'scale', responseKind: scale, verbs: ['get'] }],
        },
      ],
    },
  ]);
  const names = harness.path('/apis').body.groups.map(({ name }: Tree) => name);
  expect(names.indexOf(group)).toBeGreaterThan(names.indexOf('apps'));

  // What it served stays in discovery when it goes, and is stale.
  extensions.clear();
  harness.settle(31_000);
  expect(discoveredGroup(harness).versions[0]).toMatchObject({
    freshness: 'Stale',
    resources: [{ resource: 'flunders' }],
  });
  harness.delete(`${registrations}/v1alpha1.${group}`);
  harness.settle();
  expect(discoveredGroup(harness)).toBeUndefined();
});

test('a built-in API is served locally until an extension server takes it over', () => {
  const extensions = new Map<string, typeof respond>();
  const harness = new Harness({ extensions });
  const spec = { service: { namespace: 'default', name: 'api', port: 443 }, insecureSkipTLSVerify: true };
  harness.patch(`${registrations}/v1beta1.metrics.k8s.io`, 'merge', { spec });
  harness.create('core/v1/default/services', externalName);
  harness.settle();
  expect(harness.list('metrics.k8s.io/v1beta1/-/nodes').body.kind).toBe('NodeMetricsList');
  extensions.set('https://api.default.svc:443', respond);
  harness.settle(2_000);
  expect(harness.list('metrics.k8s.io/v1beta1/-/nodes').body.kind).toBe('Flunder');
});

test('local request errors apply only if the request is not proxied', () => {
  const extensions = new Map([['https://api.default.svc:443', respond]]);
  const harness = new Harness({ extensions });
  const objection = unsupportedMediaType(['application/json']).status;
  const ask = (): number =>
    harness.call({ ...resourceRequest('get', `${group}/v1alpha1/-/flunders/a`), objection }).status;
  expect(ask()).toBe(404);
  expect(harness.call({ ...resourceRequest('get', 'apps/v1/default/deployments/a'), objection }).status).toBe(415);
  harness.create(registrations, registration());
  harness.create('core/v1/default/services', externalName);
  harness.settle(1_000);
  expect(ask()).toBe(200);
});

test('OpenAPI v2 has the kinds of the servers that were asked last, once a minute, and forgets them with their APIService', () => {
  const asked: unknown[] = [];
  let isThere = true;
  const flunder = {
    type: 'object',
    'x-kubernetes-group-version-kind': [{ group, version: 'v1alpha1', kind: 'Flunder' }],
  };
  const document = {
    paths: {
      [`${path}/flunders`]: { get: { responses: { 200: { schema: { $ref: '#/definitions/Flunder' } } } } },
      '/version': {},
    },
    definitions: { Flunder: flunder },
  };
  const server = (request: ForwardedRequest): ForwardedAnswer | null => {
    if (request.target !== '/openapi/v2') return respond(request);
    asked.push(request.headers['x-remote-user']);
    return isThere ? { body: document } : null;
  };
  const harness = new Harness({ extensions: new Map([['https://api.default.svc:443', server]]) });
  const kinds = (): readonly string[] => Object.keys(harness.path('/openapi/v2').body.definitions);
  harness.create(registrations, registration());
  harness.create('core/v1/default/services', externalName);
  harness.settle(1_000);
  expect(asked).toEqual([]);
  expect(kinds()).toContain('Flunder');
  const accept = 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf';
  expect(utf8Text(harness.path('/openapi/v2', accept).response.bytes)).toContain(`${path}/flunders`);
  expect(kinds()).toContain('io.k8s.api.core.v1.Pod');
  expect(asked).toEqual(['system:kube-aggregator']);

  isThere = false;
  harness.settle(61_000);
  expect(kinds()).toContain('Flunder');
  expect(kinds()).toContain('Flunder');
  expect(asked).toHaveLength(2);
  harness.delete(`${registrations}/v1alpha1.${group}`);
  harness.settle();
  expect(kinds()).not.toContain('Flunder');
});

test('OpenAPI v3 is converted for a server with only v2, and omitted for one with neither', () => {
  const document = { paths: { [`${path}/flunders`]: { get: {} }, '/apis/other.example.com/v1/others': { get: {} } } };
  let says: object | null = document;
  const server = (request: ForwardedRequest): ForwardedAnswer | null => {
    if (!request.target.startsWith('/openapi')) return respond(request);
    return request.target === '/openapi/v2' && says !== null ? { body: says } : { status: 404, body: {} };
  };
  const harness = new Harness({ extensions: new Map([['https://api.default.svc:443', server]]) });
  harness.create(registrations, registration());
  harness.create('core/v1/default/services', externalName);
  harness.settle(1_000);
  const url = (): string | undefined => harness.path('/openapi/v3').body.paths[path.slice(1)]?.serverRelativeURL;
  expect(url()).toMatch(new RegExp(`^/openapi/v3${path}[?]hash=[0-9A-F]+$`));
  expect(Object.keys(harness.path(`/openapi/v3${path}`).body.paths)).toEqual([`${path}/flunders`]);

  says = { paths: {} };
  harness.settle(61_000);
  expect(url()).toBeUndefined();
  expect(harness.path(`/openapi/v3${path}`).response.status).toBe(404);
});
