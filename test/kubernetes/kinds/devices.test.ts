/**
 * Validation errors of ResourceClaims, their templates, DeviceClasses and ResourceSlices, with the messages of
 * Kubernetes: one row for each rule.
 */
import { expect, test } from 'vitest';
import type { WallMs } from '../../../src/base/brand.ts';
import { formatFieldError } from '../../../src/kubernetes/api/field-error.ts';
import type { Json } from '../../../src/kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../src/kubernetes/api/object-meta.ts';
import { KindBench } from './validation-bench.ts';

const group = 'resource.k8s.io';
const claims = new KindBench(group, 'ResourceClaim');
const templates = new KindBench(group, 'ResourceClaimTemplate');
const classes = new KindBench(group, 'DeviceClass');
const slices = new KindBench(group, 'ResourceSlice');

const metadata = { name: 'x', namespace: 'default' };
const gpu = { deviceClassName: 'gpu' };
const devices = (content: object): Json => ({ metadata, spec: { devices: content } }) as Json;
const request = (extra: object): Json => devices({ requests: [{ name: 'a', ...extra }] });
const exactly = (extra: object): Json => request({ exactly: { ...gpu, ...extra } });
const selecting = (expression: string): Json => exactly({ selectors: [{ cel: { expression } }] });
const constrained = (constraint: object): Json =>
  devices({ requests: [{ name: 'a', exactly: gpu }], constraints: [constraint] });
const deviceClass = (spec: object): Json => ({ metadata: { name: 'x' }, spec }) as Json;
const pool = { name: 'p', generation: 1, resourceSliceCount: 1 };
const slice = (spec: object): Json =>
  ({ metadata: { name: 'x' }, spec: { driver: 'gpu.example.com', pool, allNodes: true, ...spec } }) as Json;
const device = (extra: object): Json => slice({ devices: [{ name: 'd', ...extra }] });

const r0 = 'spec.devices.requests[0]';
const d0 = 'spec.devices[0]';
const choice = 'exactly one of `exactly` or `firstAvailable` is required';
const places = 'exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required';
const reference =
  "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";

test.each<[string, KindBench, Json, readonly string[]]>([
  ['a claim of nothing', claims, { metadata, spec: {} }, []],
  ['a claim', claims, exactly({ allocationMode: 'All' }), []],
  ['a request of no sort', claims, request({}), [`${r0}: Required value: ${choice}`]],
  [
    'a request of two sorts',
    claims,
    request({ exactly: gpu, firstAvailable: [{ name: 'b', ...gpu }] }),
    [`${r0}: Invalid value: null: ${choice}, but multiple fields are set`],
  ],
  ['a request without class', claims, request({ exactly: {} }), [`${r0}.exactly.deviceClassName: Required value`]],
  [
    'two requests of one name',
    claims,
    devices({ requests: [0, 1].map(() => ({ name: 'a', exactly: gpu })) }),
    ['spec.devices.requests[1]: Duplicate value: "a"'],
  ],
  [
    'too many requests',
    claims,
    devices({ requests: Array.from({ length: 33 }, (_, index) => ({ name: `a${index}`, exactly: gpu })) }),
    ['spec.devices.requests: Too many: 33: must have at most 32 items'],
  ],
  [
    'a number of all',
    claims,
    exactly({ allocationMode: 'All', count: 2 }),
    [`${r0}.exactly.count: Invalid value: 2: must not be specified when allocationMode is 'All'`],
  ],
  [
    'fewer than none',
    claims,
    exactly({ count: -1 }),
    [`${r0}.exactly.count: Invalid value: -1: must be greater than zero`],
  ],
  [
    'a mode unknown, and everything else that is wrong',
    claims,
    exactly({ allocationMode: 'Some', tolerations: [{ operator: 'Exists', value: 'v' }], selectors: [{}] }),
    [
      `${r0}.exactly.selectors[0].cel: Required value`,
      `${r0}.exactly.allocationMode: Unsupported value: "Some": supported values: "All", "ExactCount"`,
      `${r0}.exactly.tolerations[0].value: Invalid value: "v": must be empty for operator \`Exists\``,
    ],
  ],
  ['an expression', claims, selecting('device.driver == "a" && device.attributes["a"].b'), []],
  [
    'an expression with bindings, versions and quantities',
    claims,
    selecting(
      'cel.bind(a, device.attributes["a"], a.v.isGreaterThan(semver("1.0.0"))) && device.capacity["a"].m.compareTo(quantity("1Gi")) >= 0',
    ),
    [],
  ],
  [
    'an expression of another type',
    claims,
    selecting('device.driver'),
    [
      `${r0}.exactly.selectors[0].cel.expression: Invalid value: "device.driver": must evaluate to bool or the unknown type, not string`,
    ],
  ],
  [
    'an expression about what no device has',
    claims,
    selecting('device.colour == "red"'),
    [
      `${r0}.exactly.selectors[0].cel.expression: Invalid value: "device.colour == \\"red\\"": compilation failed: ERROR: <input>:1:7: undefined field 'colour'\n | device.colour == "red"\n | ......^`,
    ],
  ],
  [
    'an expression that costs too much',
    claims,
    selecting(
      'device.attributes.all(a, device.attributes.all(b, device.attributes.all(c, device.attributes.all(d, a == b))))',
    ),
    [`${r0}.exactly.selectors[0].cel.expression: Forbidden: too complex, exceeds cost limit`],
  ],
  ['a constraint', claims, constrained({ requests: ['a'], matchAttribute: 'a.example.com/b' }), []],
  [
    'a constraint on a name without domain, for a request that is not there',
    claims,
    constrained({ requests: ['b'], matchAttribute: 'b' }),
    [
      `spec.devices.constraints[0].requests[0]: Invalid value: "b": ${reference}`,
      'spec.devices.constraints[0].matchAttribute: Invalid value: "b": a fully qualified name must be a domain and a name separated by a slash',
    ],
  ],
  [
    'parameters that are no object',
    claims,
    devices({ config: [{ opaque: { driver: 'a.example.com', parameters: 'b' } }] }),
    ['spec.devices.config[0].opaque.parameters: Invalid value: "<value omitted>": must be a valid JSON object'],
  ],
  [
    'a configuration without opaque parameters',
    claims,
    devices({ config: [{}] }),
    ['spec.devices.config[0].opaque: Required value'],
  ],
  [
    'a template',
    templates,
    { metadata, spec: { metadata: { labels: { a: 'b c' } }, spec: { devices: { requests: [{ name: 'a' }] } } } },
    [
      expect.stringMatching(/^spec.metadata.labels: Invalid value: "b c": a valid label must be/) as unknown as string,
      `spec.spec.devices.requests[0]: Required value: ${choice}`,
    ],
  ],
  [
    'a template that names what it makes',
    templates,
    { metadata, spec: { metadata: { name: 'y', labels: { a: 'b' } }, spec: {} } },
    ['spec.metadata.name: Forbidden: cannot be set'],
  ],
  ['a class', classes, deviceClass({ selectors: [{ cel: { expression: 'true' } }] }), []],
  [
    'a class for a resource of the core',
    classes,
    deviceClass({ extendedResourceName: 'cpu' }),
    ['spec.extendedResourceName: Invalid value: "cpu": must be a valid extended resource name'],
  ],
  ['a slice', slices, device({ attributes: { a: { bool: true } }, capacity: { m: { value: '1Gi' } } }), []],
  [
    'an attribute of two sorts',
    slices,
    device({ attributes: { a: { int: 1, bool: true } } }),
    [`${d0}.attributes[a]: Invalid value: {"int":1,"bool":true}: exactly one value must be specified`],
  ],
  ['a slice of nowhere', slices, slice({ allNodes: undefined }), [`spec: Required value: ${places}`]],
  [
    'a slice of two places',
    slices,
    slice({ nodeName: 'n' }),
    [`spec: Invalid value: "{\`nodeName\`, \`allNodes\`}": ${places}, but multiple fields are set`],
  ],
  [
    'a slice of an empty pool',
    slices,
    slice({ pool: { name: 'p', generation: 1, resourceSliceCount: 0 } }),
    ['spec.pool.resourceSliceCount: Invalid value: 0: must be greater than zero'],
  ],
  [
    'two devices of one name',
    slices,
    slice({ devices: [{ name: 'd' }, { name: 'd' }] }),
    [`spec.devices[1]: Duplicate value: "d"`],
  ],
  [
    'an attribute of two types',
    slices,
    device({ attributes: { a: { bool: true, int: 1 } } }),
    [
      expect.stringMatching(
        /^spec.devices\[0\].attributes\[a\]: Invalid value: .*: exactly one value must be specified$/,
      ) as unknown as string,
    ],
  ],
  [
    'an invalid version',
    slices,
    device({ attributes: { a: { version: '1.0' } } }),
    [`${d0}.attributes[a].version: Invalid value: "1.0": must be a string compatible with semver.org spec 2.0.0`],
  ],
  ['a taint without effect', slices, device({ taints: [{ key: 'k' }] }), [`${d0}.taints[0].effect: Required value`]],
  [
    'a device with a place of its own, unasked',
    slices,
    device({ nodeName: 'n' }),
    [
      `${d0}: Invalid value: null: \`nodeName\`, \`nodeSelector\` and \`allNodes\` can only be set if \`perDeviceNodeSelection\` is set to true in the ResourceSlice spec`,
    ],
  ],
  [
    'shares of what only one can have',
    slices,
    device({ capacity: { m: { value: '1Gi', requestPolicy: { default: '1Gi' } } } }),
    [`${d0}.capacity[m].requestPolicy: Forbidden: allowMultipleAllocations must be true`],
  ],
  [
    'shares that do not fit',
    slices,
    device({
      allowMultipleAllocations: true,
      capacity: { m: { value: '4', requestPolicy: { default: '3', validRange: { min: '1', max: '5', step: '3' } } } },
    }),
    [
      `${d0}.capacity[m].requestPolicy.validRange.max: Invalid value: "5": max is larger than capacity value: 4`,
      `${d0}.capacity[m].requestPolicy.validRange.step: Invalid value: "3": value is not a multiple of a given step (3) from (1)`,
      `${d0}.capacity[m].requestPolicy.validRange.step: Invalid value: "5": value is not a multiple of a given step (3) from (1)`,
    ],
  ],
])('%s', (_name, bench, tree, wanted) => {
  expect(bench.problems(tree)).toEqual(wanted);
});

test('the device count defaults to one', () => {
  const { spec } = claims.created(request({ firstAvailable: [{ name: 'b', ...gpu }] }));
  expect(spec).toEqual({
    devices: {
      requests: [{ name: 'a', firstAvailable: [{ name: 'b', ...gpu, allocationMode: 'ExactCount', count: 1 }] }],
    },
  });
});

test('a device taint gets the time at which it was added', () => {
  const tainted = (extra: object): Json => device({ taints: [{ key: 'broken', effect: 'NoExecute', ...extra }] });
  const since = (timeAdded: string) => ({ spec: { devices: [{ taints: [{ key: 'broken', timeAdded }] }] } });
  const timeAdded = '2026-01-01T00:00:00Z';
  const old = slices.created(tainted({ timeAdded }));
  expect(old).toMatchObject(since(timeAdded));
  const now = since('1970-01-01T00:00:00Z');
  expect(slices.created(tainted({}))).toMatchObject(now);
  expect(slices.updated(old, tainted({}))).toMatchObject(now);
});

test("a claim's spec is immutable", () => {
  expect(claims.updateProblems(exactly({}), exactly({ count: 2 }))).toEqual([
    expect.stringMatching(/^spec: Invalid value: .*: field is immutable$/),
  ]);
  expect(slices.updateProblems(device({}), slice({ driver: 'b.example.com' }))).toEqual([
    'spec.driver: Invalid value: "b.example.com": field is immutable',
  ]);
});

const place = { driver: 'gpu.example.com', pool: 'p', device: 'd' };
const result = { request: 'a', ...place };
const condition = 'status.devices[0].conditions[1]';
const allocation = { devices: { results: [result] } };
const pod = { resource: 'pods', name: 'p', uid: 'u' };

function changeStatus(before: object, after: object, deletionTimestamp?: string): readonly string[] {
  const created = claims.created(exactly({}));
  const metadata = { ...created.metadata, ...(deletionTimestamp === undefined ? {} : { deletionTimestamp }) };
  const old = { ...created, metadata, status: before } as unknown as AnyObject;
  const next = { ...old, status: after } as unknown as AnyObject;
  return claims.strategy.validateStatusUpdate(next, old, { part: 'status', wallMs: 0 as WallMs }).map(formatFieldError);
}

test.each<[string, object, object, readonly string[]]>([
  ['an allocation', {}, { allocation, reservedFor: [pod] }, []],
  [
    'a reservation of nothing',
    {},
    { reservedFor: [pod] },
    ['status.reservedFor: Forbidden: may not be specified when `allocated` is not set'],
  ],
  [
    'other devices',
    { allocation },
    { allocation: { devices: { results: [{ ...result, device: 'e' }] } } },
    [expect.stringMatching(/^status.allocation: Invalid value: .*: field is immutable$/) as unknown as string],
  ],
  ['devices that are given back', { allocation }, {}, []],
  [
    'a device for a request that is not there',
    {},
    { allocation: { devices: { results: [{ ...result, request: 'b' }] } } },
    [`status.allocation.devices.results[0].request: Invalid value: "b": ${reference}`],
  ],
  [
    'news of a device that is not allocated',
    { allocation },
    { allocation, devices: [{ ...result, request: undefined, device: 'e' }] },
    ['status.devices[0]: Invalid value: "gpu.example.com/p/e": must be an allocated device in the claim'],
  ],
  [
    'a configuration of nobody',
    {},
    { allocation: { devices: { config: [{ source: '', opaque: { driver: 'a.example.com', parameters: {} } }] } } },
    ['status.allocation.devices.config[0].source: Required value'],
  ],
  [
    'conditions of a device that say too little, and one twice',
    { allocation },
    {
      allocation,
      devices: [
        {
          ...place,
          conditions: [
            { type: 'Ready', status: 'True', reason: 'Fine', lastTransitionTime: '2026-01-01T00:00:00Z' },
            { type: 'Ready', status: 'Maybe', reason: 'no reason', observedGeneration: -1 },
          ],
        },
      ],
    },
    [
      `${condition}.type: Duplicate value: "Ready"`,
      `${condition}.status: Unsupported value: "Maybe": supported values: "False", "True", "Unknown"`,
      `${condition}.observedGeneration: Invalid value: -1: must be greater than or equal to zero`,
      `${condition}.lastTransitionTime: Required value`,
      expect.stringContaining(
        `${condition}.reason: Invalid value: "no reason": a condition reason must start`,
      ) as unknown as string,
    ],
  ],
])('status: %s', (_name, before, after, wanted) => {
  expect(changeStatus(before, after)).toEqual(wanted);
});

test('a terminating claim cannot be reserved', () => {
  const wanted =
    'status.reservedFor: Forbidden: new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set';
  expect(changeStatus({ allocation }, { allocation, reservedFor: [pod] }, '2030-01-01T00:00:00Z')).toEqual([wanted]);
});
