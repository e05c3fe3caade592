/**
 * Validation errors of the kinds in networking.k8s.io and flowcontrol.apiserver.k8s.io, with the messages of
 * Kubernetes: one row for each rule.
 */
import { describe, expect, test } from 'vitest';
import { KindBench } from './validation-bench.ts';

const metadata = { name: 'x', namespace: 'default' };
const cluster = { name: 'x' };
const service = { name: 'web', port: { number: 80 } };

function problemsOf(group, kind, spec, meta = metadata) {
  return new KindBench(group, kind).problems({ metadata: meta, spec });
}

describe('an Ingress', () => {
  const path = { path: '/', pathType: 'Prefix', backend: { service } };
  const rule = (own) => ({ rules: [{ host: 'a.example.com', http: { paths: [{ ...path, ...own }] } }] });
  const place = 'spec.rules[0].http.paths[0]';
  test.each([
    [rule({}), []],
    [{ rules: [{ host: '*.example.com' }], tls: [{ hosts: ['*.example.com'], secretName: 'tls' }] }, []],
    [{}, ['spec: Invalid value: null: either `defaultBackend` or `rules` must be specified']],
    [
      { rules: [{ host: '10.0.0.1' }] },
      ['spec.rules[0].host: Invalid value: "10.0.0.1": must be a DNS name, not an IP address'],
    ],
    [rule({ path: 'a' }), [`${place}.path: Invalid value: "a": must be an absolute path`]],
    [
      rule({ path: '/a//b/..' }),
      [
        `${place}.path: Invalid value: "/a//b/..": must not contain '//'`,
        `${place}.path: Invalid value: "/a//b/..": cannot end with '/..'`,
      ],
    ],
    [
      rule({ pathType: 'Regex' }),
      [`${place}.pathType: Unsupported value: "Regex": supported values: "Exact", "ImplementationSpecific", "Prefix"`],
    ],
    [rule({ backend: {} }), [`${place}.backend: Invalid value: "": resource or service backend is required`]],
    [
      rule({ backend: { service: { name: 'web' } } }),
      [`${place}.backend: Required value: port name or number is required`],
    ],
    [
      rule({ backend: { service: { name: 'web', port: { number: 80, name: 'http' } } } }),
      [`${place}.backend: Invalid value: "": cannot set both port name & port number`],
    ],
    [{ defaultBackend: { resource: { kind: 'Bucket' } } }, ['spec.defaultBackend.resource.name: Required value']],
  ])('%j', (spec, want) => {
    expect(problemsOf('networking.k8s.io', 'Ingress', spec)).toEqual(want);
  });
});

describe('an IngressClass', () => {
  const parameters = { kind: 'Settings', name: 'a' };
  test.each([
    [{ controller: 'example.com/ingress', parameters }, []],
    [
      { controller: 'ingress' },
      ['spec.controller: Invalid value: "ingress": must be a domain-prefixed path (such as "acme.io/foo")'],
    ],
    [
      { controller: 'a.b/c', parameters: { ...parameters, scope: 'Namespace' } },
      ["spec.parameters.namespace: Required value: `parameters.scope` is set to 'Namespace'"],
    ],
  ])('%j', (spec, want) => {
    expect(problemsOf('networking.k8s.io', 'IngressClass', spec, cluster)).toEqual(want);
  });
});

describe('a NetworkPolicy', () => {
  const ingress = (from, port) => ({ ingress: [{ from: [from], ports: port === undefined ? [] : [port] }] });
  const block = { cidr: '10.0.0.0/8' };
  test.each([
    [ingress({ podSelector: {}, namespaceSelector: {} }, { port: 80, endPort: 90 }), []],
    [ingress({}), ['spec.ingress[0].from[0]: Required value: must specify a peer']],
    [
      ingress({ podSelector: {}, ipBlock: block }),
      ['spec.ingress[0].from[0]: Forbidden: may not specify both ipBlock and another peer'],
    ],
    [
      ingress({ ipBlock: { ...block, except: ['10.1.0.0/16', '11.0.0.0/16', '10.0.0.0/8'] } }),
      ['11.0.0.0/16', '10.0.0.0/8'].map(
        (range, index) =>
          `spec.ingress[0].from[0].ipBlock.except[${index + 1}]: Invalid value: "${range}": must be a strict subset of \`cidr\``,
      ),
    ],
    [
      ingress({ ipBlock: block }, { port: 'http', endPort: 90 }),
      ['spec.ingress[0].ports[0].endPort: Invalid value: 90: may not be specified when `port` is non-numeric'],
    ],
    [
      ingress({ ipBlock: block }, { port: 80, endPort: 70 }),
      ['spec.ingress[0].ports[0].endPort: Invalid value: 80: must be greater than or equal to `port`'],
    ],
    [
      { policyTypes: ['Both'] },
      ['spec.policyTypes[0]: Unsupported value: "Both": supported values: "Ingress", "Egress"'],
    ],
  ])('%j', (spec, want) => {
    expect(problemsOf('networking.k8s.io', 'NetworkPolicy', { podSelector: {}, ...spec })).toEqual(want);
  });

  test('defaults its policy types from its rules, and the protocol to TCP', () => {
    const bench = new KindBench('networking.k8s.io', 'NetworkPolicy');
    const spec = { podSelector: {}, egress: [{ ports: [{ port: 53 }] }] };
    expect(bench.decoded({ metadata, spec })).toMatchObject({
      spec: { policyTypes: ['Ingress', 'Egress'], egress: [{ ports: [{ port: 53, protocol: 'TCP' }] }] },
    });
  });
});

test.each([
  ['IPAddress', '2001:db8::1', { parentRef: { resource: 'services', name: 'web' } }, []],
  [
    'IPAddress',
    '2001:DB8::1',
    {},
    [
      'metadata.name: Invalid value: "2001:DB8::1": must be in canonical form ("2001:db8::1")',
      'spec.parentRef: Required value',
    ],
  ],
  ['ServiceCIDR', 'x', { cidrs: ['10.0.0.0/16', '2001:db8::/64'] }, []],
  [
    'ServiceCIDR',
    'x',
    { cidrs: ['10.0.0.1/16'] },
    ['spec.cidrs[0]: Invalid value: "10.0.0.1/16": must not have bits set beyond the prefix length'],
  ],
])('%s %s %j', (kind, name, spec, want) => {
  expect(problemsOf('networking.k8s.io', kind, spec, { name })).toEqual(want);
});

describe('a PriorityLevelConfiguration', () => {
  const queue = (queuing) => ({ type: 'Limited', limited: { limitResponse: { type: 'Queue', queuing } } });
  const place = 'spec.limited.limitResponse.queuing';
  test.each([
    [queue({}), []],
    [{ type: 'Limited' }, ['spec.limited: Required value: must not be empty when type is Limited']],
    [{ type: 'Exempt' }, ["spec.type: Invalid value: \"Exempt\": must be 'Exempt' if and only if `name` is 'exempt'"]],
    [queue({ queues: 4, handSize: 8 }), [`${place}.handSize: Invalid value: 8: should not be greater than queues (4)`]],
    [
      queue({ queues: 1000, handSize: 8 }),
      [
        `${place}.handSize: Invalid value: 8: required entropy bits of deckSize 1000 and handSize 8 should not be greater than 60`,
      ],
    ],
  ])('%j', (spec, want) => {
    expect(problemsOf('flowcontrol.apiserver.k8s.io', 'PriorityLevelConfiguration', spec, cluster)).toEqual(want);
  });
});

describe('a FlowSchema', () => {
  const subjects = [{ kind: 'User', user: { name: 'ann' } }];
  const resourceRules = [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'], namespaces: ['*'] }];
  const of = (rule, rest = {}) => ({
    priorityLevelConfiguration: { name: 'a' },
    rules: [{ subjects, resourceRules, ...rule }],
    ...rest,
  });
  const place = 'spec.rules[0]';
  test.each([
    [of({}), []],
    [
      of({}, { matchingPrecedence: 1 }),
      ["spec.matchingPrecedence: Invalid value: 1: only the schema named 'exempt' may have matchingPrecedence 1"],
    ],
    [
      of({ subjects: [{ kind: 'Group', user: { name: 'a' } }] }),
      [
        `${place}.subjects[0].user: Forbidden: user is forbidden when subject kind is not 'User'`,
        `${place}.subjects[0].group: Required value: group is required when subject kind is 'Group'`,
      ],
    ],
    [
      of({ resourceRules: [] }),
      [`${place}: Required value: at least one of resourceRules and nonResourceRules has to be non-empty`],
    ],
    [
      of({ nonResourceRules: [{ verbs: ['get'], nonResourceURLs: ['/a*'] }] }),
      [`${place}.nonResourceRules[0].nonResourceURLs[0]: Invalid value: "/a*": wildcard can only do suffix matching`],
    ],
  ])('%j', (spec, want) => {
    expect(problemsOf('flowcontrol.apiserver.k8s.io', 'FlowSchema', spec, cluster)).toEqual(want);
  });
});
