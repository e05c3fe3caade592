/** The short path for the Events of the cluster's components gives the same bytes and refusals as the long one. */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import type { WallMs } from '../../../src/base/brand.ts';
import { utf8Text } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import { type Occurrence } from '../../../src/kubernetes/kinds/event/event-correlator.ts';
import { EventRecorder } from '../../../src/kubernetes/kinds/event/event-recorder.ts';
import { KindStrategy } from '../../../src/kubernetes/kinds/strategy.ts';
import { type Ask, Harness, type Tree } from './harness.ts';

const credentials = { type: 'component', user: 'system:kube-scheduler', groups: ['system:masters'] } as const;
const events = 'core/v1/default/events';
const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', namespace: 'default', uid: 'u' } };
const started: Occurrence = { object: pod, fieldPath: '', type: 'Normal', reason: 'Started', message: 'It "runs"' };

afterEach(() => vi.restoreAllMocks());

function recorded(occurrence: Occurrence, host = '', wallMs = 1_800_000_000_000): Tree {
  const recorder = new EventRecorder({ component: 'kubelet', host }, new Random(1));
  return (recorder.record(occurrence, wallMs as WallMs) as Tree).event;
}

/** Returns a function that counts the Events that have taken the long path. */
function longPaths(): () => number {
  const { mock } = vi.spyOn(KindStrategy.prototype, 'setDefaults');
  return () => mock.calls.filter(([{ kind }]) => kind === 'Event').length;
}

const odd = fc.oneof(
  fc.constantFrom('', '"', '\\', '\n', '\t', '/', '<&>', '\u2028', '\ud800', '..', '%'),
  fc.string(),
);
const mostly = (...usual: string[]): fc.Arbitrary<string> =>
  fc.oneof({ arbitrary: fc.constantFrom(...usual), weight: 14 }, odd);
const metadata = fc.record(
  {
    name: mostly('web', 'a.b-1'),
    namespace: mostly('default', 'kube-system', ''),
    uid: mostly('u'),
    resourceVersion: mostly('7'),
  },
  { requiredKeys: ['name'] },
);
const occurrence = fc.record({
  object: fc.record({ apiVersion: mostly('v1', 'apps/v1'), kind: mostly('Pod'), metadata }),
  fieldPath: mostly('', 'spec.containers{main}'),
  type: fc.constantFrom('Normal' as const, 'Warning' as const),
  reason: mostly('Started'),
  message: fc.oneof(mostly('Pulled "web"\n'), fc.string({ unit: 'grapheme' })),
});
const event = fc
  .tuple(occurrence, mostly('', 'node-0'), fc.integer({ min: 0, max: 4_000_000_000_000 }))
  .map((parts) => recorded(...parts));
const alteration = fc.constantFrom<(event: Tree) => object>(
  () => ({ reportingInstance: '' }),
  () => ({ reportingInstance: 'other' }),
  () => ({ count: 0 }),
  () => ({ firstTimestamp: '2026-02-30T00:00:00Z', lastTimestamp: '2026-02-30T00:00:00Z' }),
  () => ({ lastTimestamp: '2026-02-01T00:00:00+01:00' }),
  ({ metadata }) => ({ metadata: { ...metadata, namespace: 'kube-public' } }),
  ({ metadata }) => ({ metadata: { ...metadata, labels: { 'no label': '' } } }),
);

test('both paths store and answer the same bytes', async () => {
  const [short, long] = [new Harness(), new Harness()];
  const countLong = longPaths();
  let shortCount = 0;
  const altered = fc.oneof({ arbitrary: fc.constant(() => ({})), weight: 3 }, alteration);
  const property = fc.property(event, altered, mostly('kubelet/v1'), (original, alter, userAgent) => {
    const sent = { ...original, ...alter(original) };
    const path = `core/v1/${sent.metadata.namespace.replaceAll('/', '')}/events`;
    const ask = { credentials, userAgent };
    const before = countLong();
    const actual = short.create(path, sent, ask);
    if (actual.status === 201 && countLong() === before) shortCount += 1;
    // White space is enough to leave the short path.
    const wanted = long.create(path, `${JSON.stringify(sent)} `, ask);
    expect(utf8Text(actual.response.bytes)).toBe(utf8Text(wanted.response.bytes));
    expect(actual.status).toBe(wanted.status);
  });
  await fc.assert(property, { numRuns: 600 });
  expect(shortCount).toBeGreaterThan(100);
  const stored = (harness: Harness): string => utf8Text(harness.list('core/v1/-/events').response.bytes);
  expect(stored(short)).toBe(stored(long));
});

test('the fast path rejects a duplicate name and a stale fence', () => {
  const harness = new Harness();
  const countLong = longPaths();
  const fence = { key: '/election', createRevision: 5 };
  expect(harness.create(events, recorded(started), { credentials, fence }).body.message).toContain('fenced');
  expect(harness.create(events, recorded(started), { credentials }).status).toBe(201);
  expect(harness.create(events, recorded(started), { credentials }).body.reason).toBe('AlreadyExists');
  expect(countLong()).toBe(0);
});

test('a user without the permission and a dry run store nothing', () => {
  const harness = new Harness();
  const statusOf = (ask: Ask): number => harness.create(events, recorded(started), ask).status;
  expect(statusOf({ credentials: { type: 'component', user: 'system:nobody', groups: [] } })).toBe(403);
  expect(statusOf({ credentials, parameters: { dryRun: 'All' } })).toBe(201);
  expect(harness.list(events).body.items).toEqual([]);
});

test('a policy, a quota and the deletion of the namespace refuse the Event of a component', () => {
  const refusalAfter = (prepare: (harness: Harness) => void): string => {
    const harness = new Harness();
    harness.create('core/v1/-/namespaces', { metadata: { name: 'team' } });
    prepare(harness);
    harness.settle();
    const object = { ...pod, metadata: { name: 'web', namespace: 'team' } };
    return harness.create('core/v1/team/events', recorded({ ...started, object }), { credentials }).body.message;
  };
  const addPolicy = (harness: Harness): void => {
    const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['events'] }];
    const [path, metadata] = ['admissionregistration.k8s.io/v1/-/validatingadmissionpolic', { name: 'none' }];
    const spec = { matchConstraints: { resourceRules }, validations: [{ expression: 'false' }] };
    harness.create(`${path}ies`, { metadata, spec });
    harness.create(`${path}ybindings`, { metadata, spec: { policyName: 'none', validationActions: ['Deny'] } });
  };
  const quota = { metadata: { name: 'few' }, spec: { hard: { 'count/events': '0' } } };
  const addQuota = (harness: Harness): void => {
    harness.create('core/v1/team/resourcequotas', quota);
    const status = { hard: quota.spec.hard, used: quota.spec.hard };
    harness.patch('core/v1/team/resourcequotas/few/status', 'merge', { status });
  };
  expect(refusalAfter(addPolicy)).toContain("ValidatingAdmissionPolicy 'none'");
  expect(refusalAfter(addQuota)).toContain('exceeded quota: few');
  expect(refusalAfter((harness) => harness.delete('core/v1/-/namespaces/team'))).toContain('being terminated');
});

test('the audit log has the Event of a component', () => {
  const policy = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules: [{ level: 'Request' }] } as const;
  const harness = new Harness({ settings: { flags: { audit: { file: 'audit.log', policy } } } });
  harness.create(events, recorded(started), { credentials });
  harness.settle();
  expect(harness.auditLines.map((line) => JSON.parse(line).requestObject?.reason)).toContain('Started');
});
