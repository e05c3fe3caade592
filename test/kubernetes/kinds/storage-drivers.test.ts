/** CSIDrivers, CSINodes and CSIStorageCapacities: defaults, validation errors, and allowed changes. */
import { expect, test } from 'vitest';
import type { Json } from '../../../src/kubernetes/api/json/json.ts';
import { KindBench } from './validation-bench.ts';

const drivers = new KindBench('storage.k8s.io', 'CSIDriver');
const nodes = new KindBench('storage.k8s.io', 'CSINode');
const capacities = new KindBench('storage.k8s.io', 'CSIStorageCapacity');

const driver = (spec: object = {}): Json => ({ metadata: { name: 'disk.example.com' }, spec }) as Json;
const node = (...list: readonly object[]): Json =>
  ({
    metadata: { name: 'node-0' },
    spec: { drivers: list.map((each) => ({ name: 'disk.example.com', nodeID: 'n', ...each })) },
  }) as Json;
const capacity = (more: object = {}): Json =>
  ({ metadata: { name: 'x', namespace: 'default' }, storageClassName: 'fast', ...more }) as Json;

test('a CSIDriver gets defaults for unset fields', () => {
  expect(drivers.created(driver({ preventPodSchedulingIfMissing: true })).spec).toEqual({
    attachRequired: true,
    podInfoOnMount: false,
    storageCapacity: false,
    fsGroupPolicy: 'ReadWriteOnceWithFSType',
    volumeLifecycleModes: ['Persistent'],
    requiresRepublish: false,
    seLinuxMount: false,
  });
});

const rows: readonly {
  readonly name: string;
  readonly bench: KindBench;
  readonly input: Json;
  readonly want: readonly string[];
}[] = [
  { name: 'a driver', bench: drivers, input: driver({ tokenRequests: [{ audience: '' }] }), want: [] },
  {
    name: 'all that is wrong with a driver',
    bench: drivers,
    input: driver({
      fsGroupPolicy: 'Some',
      volumeLifecycleModes: ['Eternal'],
      nodeAllocatableUpdatePeriodSeconds: 5,
      serviceAccountTokenInSecrets: true,
    }),
    want: [
      'spec.fsGroupPolicy: Unsupported value: "Some": supported values: "File", "None", "ReadWriteOnceWithFSType"',
      'spec.volumeLifecycleModes: Unsupported value: "Eternal": supported values: "Persistent", "Ephemeral"',
      'spec.nodeAllocatableUpdatePeriodSeconds: Invalid value: 5: must be greater than or equal to 10 seconds',
      'spec.serviceAccountTokenInSecrets: Invalid value: true: serviceAccountTokenInSecrets is set but no tokenRequests are specified',
    ],
  },
  {
    name: 'tokens of a driver',
    bench: drivers,
    input: driver({
      tokenRequests: [
        { audience: 'a', expirationSeconds: 5 },
        { audience: 'a' },
        { audience: 'b', expirationSeconds: 2 ** 33 },
      ],
    }),
    want: [
      'spec.tokenRequests[0].expirationSeconds: Invalid value: 5: may not specify a duration less than 10 minutes',
      'spec.tokenRequests[1].audience: Duplicate value: "a"',
      'spec.tokenRequests[2].expirationSeconds: Invalid value: 8589934592: may not specify a duration larger than 2^32 seconds',
    ],
  },
  {
    name: 'a node',
    bench: nodes,
    input: node({ topologyKeys: ['example.com/zone'], allocatable: { count: 0 } }),
    want: [],
  },
  {
    name: 'all that is wrong with a node',
    bench: nodes,
    input: node({ topologyKeys: ['zone', 'zone'], allocatable: { count: -1 } }, { nodeID: '' }, { name: '' }),
    want: [
      'spec.drivers[0].allocatable.count: Invalid value: -1: must be greater than or equal to 0',
      'spec.drivers[0]: Duplicate value: "zone"',
      'spec.drivers[1].nodeID: Required value',
      'spec.drivers[1].name: Duplicate value: "disk.example.com"',
      'spec.drivers[2].name: Required value',
      expect.stringContaining('spec.drivers[2].name: Invalid value: "": a lowercase RFC 1123 subdomain'),
    ],
  },
  { name: 'a capacity', bench: capacities, input: capacity({ capacity: '1Gi' }), want: [] },
  {
    name: 'all that is wrong with a capacity',
    bench: capacities,
    input: capacity({
      capacity: '-1',
      storageClassName: 'fast',
      nodeTopology: { matchExpressions: [{ key: 'a', operator: 'In' }] },
    }),
    want: [
      "nodeTopology.matchExpressions[0].values: Required value: must be specified when `operator` is 'In' or 'NotIn'",
      'capacity: Invalid value: "-1": must be greater than or equal to 0',
    ],
  },
];

test.each(rows)('$name', ({ bench, input, want }) => {
  expect(bench.problems(input)).toEqual(want);
});

test.each<[string, KindBench, Json, Json, readonly string[]]>([
  ['a driver that wants less', drivers, driver(), driver({ podInfoOnMount: true }), []],
  [
    'a driver that attaches no more',
    drivers,
    driver(),
    driver({ attachRequired: false }),
    ['spec.attachedRequired: Invalid value: false: field is immutable'],
  ],
  [
    'a node that has room for more volumes',
    nodes,
    node({ allocatable: { count: 1 } }),
    node({ allocatable: { count: 2 } }),
    [],
  ],
  [
    'a node with another name',
    nodes,
    node({}),
    node({ nodeID: 'm' }),
    ['spec.drivers: Invalid value: {"name":"disk.example.com","nodeID":"m"}: field is immutable'],
  ],
  ['a capacity that shrinks', capacities, capacity({ capacity: '2Gi' }), capacity({ capacity: '1Gi' }), []],
  [
    'a capacity of another class',
    capacities,
    capacity(),
    capacity({ storageClassName: 'slow' }),
    ['storageClassName: Invalid value: "slow": field is immutable'],
  ],
])('%s', (_name, bench, before, after, want) => {
  expect(bench.updateProblems(before, after)).toEqual(want);
});
