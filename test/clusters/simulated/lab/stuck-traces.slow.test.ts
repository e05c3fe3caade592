/** The trace of something that did not happen names the part that a test has broken, and no other one. */
import assert from 'node:assert/strict';
import { afterEach, beforeAll, expect, test, vi } from 'vitest';
import { simulatedRoles } from '../../../../actors/entries/simulation.ts';
import { errorResponse } from '../../../../src/control-plane/apiserver/objects/calls/handler-result.ts';
import { SchedulingQueue } from '../../../../src/control-plane/scheduler/queue.ts';
import { Scheduler } from '../../../../src/control-plane/scheduler/scheduler.ts';
import type { Cluster } from '../../../../src/index.ts';
import { internalError } from '../../../../src/kubernetes/api/status-errors.ts';
import { Indexer } from '../../../../src/kubernetes/informers/indexer.ts';
import { WorkQueue } from '../../../../src/kubernetes/informers/work-queue.ts';
import { violationsOf } from '../../../../src/lab/engine/core/violation.ts';
import { recordTrial } from '../../../../src/lab/engine/recorded-trial.ts';
import { relist } from '../../../../src/lab/fuzz/core/draw-api-faults.ts';
import { traceOf } from '../../../../src/lab/replay/core/trace.ts';
import { Kubelet } from '../../../../src/node/kubelet/kubelet.ts';
import { replaceSimulatedRoles } from '../../../../src/platform/cluster/load-simulated-roles.ts';
import { FaultPlane } from '../../../../src/runtime/host/faults/link-faults.ts';

beforeAll(() => replaceSimulatedRoles(simulatedRoles));

afterEach(() => vi.restoreAllMocks());

const controllers = ['replicaset-controller', 'serviceaccount-controller', 'node-controller'];
const spec = { containers: [{ name: 'main', image: 'web' }] };
const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec };
const labels = { app: 'web' };
const replicaSet = {
  apiVersion: 'apps/v1',
  kind: 'ReplicaSet',
  metadata: { name: 'web' },
  spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
};
/** The components hear of a write at 100 ms only when their own writes are refused. */
const refusals = [
  { delayWatches: 'master-0', by: '300ms', for: '200ms' },
  { at: '200ms', refuseWrites: 'master-0', chance: 1, for: '700ms' },
];

async function story(
  work: (cluster: Cluster) => Promise<unknown>,
  steps: readonly object[] = [],
  more = {},
): Promise<string> {
  const run = ({ cluster }) => cluster.sleep(100).then(() => work(cluster));
  const options = { controllers, seconds: 1, workloads: [{ run, rate: 0.01 }], endsEarly: true, ...more };
  const trial = { seed: 1, subject: 'workloads', module: null, options, steps } as const;
  const { verdict, log } = await recordTrial({ trial, record: 'messages' });
  const violations = violationsOf(verdict);
  const { text } = traceOf(log, violations.find(({ stuck }) => stuck !== undefined) ?? violations[0]);
  expect(text.split('\n').length).toBeLessThan(30);
  return text;
}

test('a scheduler that forgets a refused binding', async () => {
  vi.spyOn(Scheduler.prototype, 'bindFailed').mockReturnValue();
  const text = await story(({ api }) => api.create(pod), refusals);
  expect(text).toMatch(/^Faults: delayWatches .* then refuseWrites/m);
  expect(text).toMatch(/client-0 .* create pods\/default\/web[^]*the last write of pods\/default\/web/);
  expect(text).toMatch(/create binding of .*\n.*refusal \(500.*\n.*of master-0\/scheduler about it was refused/);
  expect(text).toContain('master-0/scheduler should act next');
  expect(text).not.toMatch(/kubelet|-controller/);
});

test('a scheduler that overlooks the change of a node', async () => {
  vi.spyOn(SchedulingQueue.prototype, 'happened').mockReturnValue();
  const text = await story(async (cluster) => {
    await cluster.api.create({ ...pod, spec: { ...spec, nodeSelector: labels } });
    await cluster.sleep(300);
    await cluster.api.patch('node/node-0', { metadata: { labels } });
  });
  expect(text).toMatch(
    /No further request followed[^]* 0\.4\d+ s .*> master-0\/scheduler .*MODIFIED nodes\/node-0[^]*why: .*didn't match/,
  );
});

test('a scheduler whose bindings are refused for ever is shown to keep trying', async () => {
  const reply = errorResponse(internalError('broken'));
  vi.spyOn(FaultPlane.prototype, 'refusalOf').mockImplementation((_, request) =>
    request?.subresource === 'binding' ? { reply } : undefined,
  );
  expect(await story(({ api }) => api.create(pod))).toMatch(/\d+ times in a row \(.*broken\). It keeps retrying/);
});

test('a controller that does not try again', async () => {
  vi.spyOn(WorkQueue.prototype, 'addAfterFailure').mockReturnValue();
  const text = await story(({ api }) => api.create(replicaSet), refusals);
  expect(text).toMatch(/replicaset-controller about it was refused[^]*replicaset-controller should act next/);
});

test('a controller whose cache keeps a pod after a relist', async () => {
  const text = await story(
    async (cluster) => {
      await cluster.api.create(replicaSet);
      await cluster.sleep(400);
      vi.spyOn(Indexer.prototype, 'keys').mockReturnValue([].values());
      const [{ metadata }] = await cluster.api.list('pods');
      await cluster.api.delete(`pod/${metadata.name}`, { body: { gracePeriodSeconds: 0 } });
    },
    relist(400, 400),
    // The wrong cache is a violation long before the controller counts as stuck.
    { endsEarly: false },
  );
  expect(text).toMatch(
    /replicaset-controller should act next.\nIts cache differs from the store: .*pods\/default\/web-\w+, which/,
  );
});

test('a kubelet that writes no status, while a workload waits for its Deployment', async () => {
  const setup = () => vi.spyOn(Kubelet.prototype, 'desired').mockReturnValue(null);
  const options = {
    setup,
    controllers: [...controllers, 'deployment-controller'],
    workloads: [{ run: 'rollouts', clients: 1 }],
  };
  const text = await story(async () => {}, [], options);
  expect(text).toMatch(
    /create binding of[^]*node-0\/kubelet receives that revision[^]*node-0\/kubelet should act next/,
  );
});

test('the trace of a failed check is about the object that it names', async () => {
  const work = async ({ api }: Cluster) => {
    for (const name of ['menu', 'prices']) await api.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name } });
  };
  const text = await story(work, [], { settleMs: 0, check: () => assert.fail('secret/menu is left') });
  expect(text).toContain('create secrets/default/menu');
  expect(text).not.toContain('prices');
});
