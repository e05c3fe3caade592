/** The faults of a program: where they can happen, which come first, and how a report writes them. */
import { expect, test } from 'vitest';
import { chooseFaults, choosePairs, type OperatorRecord } from '../../../src/additions/operators/core/choose-faults.ts';
import {
  blockerOf,
  type OperatorFault,
  operatorGrammar,
} from '../../../src/additions/operators/core/operator-fault.ts';
import type { BodyEncoding } from '../../../src/kubernetes/api/request.ts';
import type { ResourceRequest } from '../../../src/kubernetes/protocol/apiserver.ts';
import {
  describeRequest,
  type OperatorRequest,
  PointCounter,
  pointText,
} from '../../../src/lab/controllers/core/injection-point.ts';

const faultText = (fault: OperatorFault): string => operatorGrammar.text([fault]);

const asked = (step: number, text: string): OperatorRequest => {
  const [verb = '', resource = '', object = ''] = text.split(' ');
  return { step, verb, resource, object };
};

function recordOf(requests: readonly OperatorRequest[], steps: OperatorRecord['steps']): OperatorRecord {
  const counter = new PointCounter();
  const writes = requests.map((each) => counter.next(each));
  const conditionalWrites = writes.filter(({ verb }) => verb === 'update');
  return { replicas: 1, writes, conditionalWrites, reads: [], watched: ['sites', 'secrets'], steps };
}

const nothing = { changes: [], resources: [] };
const change = (isDeletion: boolean) => ({ revision: 1, resource: 'sites', isDeletion });
const created = { changes: [change(false)], resources: ['sites', 'secrets'] };
const deleted = { ...created, changes: [change(true), change(true)] };

test('equal requests in one step are counted, and the next step begins anew', () => {
  const counter = new PointCounter();
  const requests = [asked(1, 'create secrets default/a'), asked(1, 'create secrets default/a')];
  const texts = [...requests, asked(2, 'create secrets default/a')].map((each) => pointText(counter.next(each)));
  expect(texts).toEqual([
    'create secrets default/a in step 1',
    'create secrets default/a #2 in step 1',
    'create secrets default/a in step 2',
  ]);
});

test('a restart at a stale cache that shows a deletion comes first, then crashes after writes', () => {
  const record = recordOf(
    [asked(1, 'create secrets default/a'), asked(2, 'delete secrets default/a')],
    [nothing, created, deleted],
  );
  expect(chooseFaults(record).map(faultText)).toEqual([
    'old cache after step 2 as of change 1 in step 2',
    'crash after create secrets default/a in step 1',
    'crash after delete secrets default/a in step 2',
    'old cache after step 2 as of change 1 in step 1',
    'refusal of create secrets default/a in step 1',
    'refusal of delete secrets default/a in step 2',
    'no news of sites from step 1 to 2',
    'no news of secrets from step 1 to 1',
    'no news of secrets from step 2 to 2',
    'crash after create secrets default/a in step 1 until step 2',
    'lost answer to create secrets default/a in step 1',
    'lost answer to delete secrets default/a in step 2',
    'old cache of sites after step 1',
    'old cache of secrets after step 1',
    'old cache of secrets after step 2',
    'crash before create secrets default/a in step 1',
    'crash before delete secrets default/a in step 2',
    'throttling of create secrets default/a in step 1',
    'throttling of delete secrets default/a in step 2',
  ]);
});

test('tries the caches from the time of a deletion after each step that may bring the object back', () => {
  const step = { ...created, resources: ['sites', 'pods', 'secrets', 'services'] };
  const record = recordOf([asked(2, 'delete secrets default/a')], [nothing, step, step, nothing, step]);
  const faults = chooseFaults({ ...record, watched: ['sites', 'pods'] });
  expect(faults.filter((fault) => 'deletion' in fault).map(faultText)).toEqual([
    'old cache of pods after step 4 as of delete secrets default/a in step 2',
  ]);
});

test('a crash is tried before every write', () => {
  const requests = [asked(1, 'patch sites default/a'), asked(1, 'patch sites/status default/a')];
  const faults = chooseFaults(recordOf(requests, [nothing, nothing]));
  expect(faults.filter(({ type }) => type === 'crashBefore').map(faultText)).toEqual([
    'crash before patch sites default/a in step 1',
    'crash before patch sites/status default/a in step 1',
  ]);
});

test('two replicas get failovers, each action early', () => {
  const requests = [asked(0, 'create secrets default/ca'), asked(1, 'create secrets default/a')];
  const record = recordOf([...requests, asked(2, 'delete secrets default/a')], [nothing, created, deleted]);
  const faults = chooseFaults({ ...record, replicas: 2 });
  expect(faults.slice(0, 7).map(faultText)).toEqual([
    'pause leader at create secrets default/a in step 1',
    'cut off leader at create secrets default/a in step 1',
    'kill leader at create secrets default/a in step 1',
    'fail over masters at create secrets default/a in step 1',
    'pause leader before step 1',
    'cut off leader before step 1',
    'pause leader at delete secrets default/a in step 2',
  ]);
  expect(faults).toHaveLength(12);
});

test.each([
  ['kill leader before step 1', 1, 3, true, 'needs 2 replicas, not 1'],
  ['crash before create secrets default/a in step 1', 2, 3, true, 'needs 1 replica, not 2'],
  ['fail over masters before step 1', 2, 2, true, 'needs at least 3 masters, not 2'],
  ['pause leader before step 1', 2, 3, false, 'needs the signal SIGSTOP, which Windows lacks'],
  ['pause leader before step 1', 2, 1, true, null],
])('%s with %i replicas and %i masters, signals %s: %s', (text, replicas, masters, hasSignals, blocker) => {
  expect(operatorGrammar.parse(text).map((fault) => blockerOf(fault, replicas, masters, hasSignals))).toEqual([
    blocker,
  ]);
});

test.each([
  ['dropped watch events of sites from step 1 to 2', 'no news of sites from step 1 to 2'],
  ['stale cache after step 2 as of change 1 in step 1', 'old cache after step 2 as of change 1 in step 1'],
  ['stale server after step 2 as of change 1 in step 1', 'old server after step 2 as of change 1 in step 1'],
])('%s has a second spelling', (one, other) => {
  expect(operatorGrammar.parse(one)).toEqual(operatorGrammar.parse(other));
});

test('repeated writes and those of a status come later', () => {
  const requests = ['update sites default/a', 'update sites/status default/a', 'update sites default/a'];
  const record = recordOf(
    requests.map((text) => asked(1, text)),
    [nothing, { ...nothing, resources: ['sites'] }],
  );
  const crashes = chooseFaults(record).flatMap((fault) => (fault.type === 'crashAfter' ? [faultText(fault)] : []));
  expect(crashes).toEqual([
    'crash after update sites default/a in step 1',
    'crash after update sites/status default/a in step 1',
    'crash after update sites default/a #2 in step 1',
  ]);
});

test('the second fault of a pair comes later in the run', () => {
  const record = recordOf(
    [asked(1, 'create secrets default/a'), asked(2, 'delete secrets default/a')],
    [nothing, created, deleted],
  );
  const pairs = choosePairs(chooseFaults(record).map((fault) => ({ fault, record }))).map((pair) =>
    operatorGrammar.text(pair),
  );
  expect(pairs).toContain(
    'crash after create secrets default/a in step 1, then lost answer to delete secrets default/a in step 2',
  );
  expect(pairs[0]).toBe('old server after step 2 as of change 1 in step 2');
  expect(pairs.filter((text) => /^\S+ \S+ \S+ delete .*, then .*create/.test(text))).toEqual([]);
  expect(new Set(pairs).size).toBe(pairs.length);
});

test.each([
  '',
  'crash after step 3',
  'crash before create secrets default/a in step 1 until step 2',
  'no news from step 1 to 2',
  'pause leader',
  'kill leader at step 1',
  'lost answer to create secrets default/a',
])('%j is not a fault, and the error shows the forms', (text) => {
  expect(() => operatorGrammar.parse(text)).toThrow("use one of 'crash before create");
});

test('the name of a new object is read from JSON and from protobuf', () => {
  const creation = { verb: 'create', group: '', version: 'v1', resource: 'secrets', subresource: '', namespace: '' };
  const nameInBody = (encoding: BodyEncoding, bytes: Uint8Array) =>
    describeRequest({ ...creation, name: '', body: { encoding, patch: null, bytes } } as ResourceRequest).object;
  const json = (metadata: object) => Buffer.from(JSON.stringify({ metadata }));
  expect(nameInBody('json', json({ name: 'shop' }))).toBe('shop');
  expect(nameInBody('json', json({ generateName: 'shop-' }))).toBe('shop-*');
  expect(nameInBody('json', Buffer.from('{'))).toBe('');
  const field = (number: number, bytes: Uint8Array) => Buffer.from([(number << 3) | 2, bytes.length, ...bytes]);
  const metadata = Buffer.concat([field(1, Buffer.from('shop')), field(3, Buffer.from('default'))]);
  const typeMeta = field(1, Buffer.concat([field(1, Buffer.from('v1')), field(2, Buffer.from('Secret'))]));
  const body = Buffer.concat([Buffer.from('k8s\0'), typeMeta, field(2, field(1, metadata))]);
  expect(nameInBody('protobuf', body)).toBe('shop');
});
