/** Containers whose restart rules ask that all containers of the pod start over. */
import { expect, test, vi } from 'vitest';
import type { Container } from '../../../src/kubernetes/kinds/pod/types.ts';
import { NodeBench } from './node-bench.ts';

const image = { image: 'app', imagePullPolicy: 'IfNotPresent' };
const ignoresStop = { ignoresStop: true };
const startAllOver = { action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [42] } };

function shell(name: string, script: string, rest: Partial<Container> = {}): Container {
  return { name, ...image, command: ['sh', '-c', script], ...rest };
}

const worker = shell('worker', 'sleep 3; exit 42', { restartPolicy: 'Never', restartPolicyRules: [startAllOver] });

function restartsOf(bench: NodeBench): Readonly<Record<string, number>> {
  const { initContainerStatuses = [], containerStatuses = [] } = bench.status('job');
  return Object.fromEntries(
    [...initContainerStatuses, ...containerStatuses].map(({ name, restartCount }) => [name, restartCount]),
  );
}

function startingOver(bench: NodeBench): string | undefined {
  return bench.status('job').conditions?.find(({ type }) => type === 'AllContainersRestarting')?.status;
}

test('all containers restart in the same sandbox, init containers first, with growing backoff', () => {
  const bench = new NodeBench();
  bench.add(
    'job',
    {
      restartPolicy: 'Never',
      initContainers: [shell('setup', 'exit 0'), shell('sidecar', 'sleep 1000', { restartPolicy: 'Always' })],
      containers: [worker, shell('other', 'sleep 1000')],
    },
    ignoresStop,
  );
  const { podIP } = bench.status('job');
  expect(restartsOf(bench)).toEqual({ setup: 0, sidecar: 0, worker: 0, other: 0 });
  expect(startingOver(bench)).toBe('False');
  bench.runFor(3_500);
  // The others ignore the signal to end, so they are killed after two seconds.
  expect(startingOver(bench)).toBe('True');
  expect(bench.status('job')).toMatchObject({
    phase: 'Running',
    containerStatuses: [{ state: { terminated: {} } }, {}],
  });
  const handle = vi.spyOn(bench.runtime, 'handle');
  bench.runFor(2_000);
  const created = handle.mock.calls.flatMap(([, { type, request }]) =>
    type === 'createContainer' ? [request.config.name] : [],
  );
  expect(created).toEqual(['setup', 'sidecar', 'worker', 'other']);
  expect(restartsOf(bench)).toEqual({ setup: 1, sidecar: 1, worker: 1, other: 1 });
  expect(startingOver(bench)).toBe('False');
  expect(bench.status('job')).toMatchObject({ phase: 'Running', podIP });
  bench.runFor(6_000);
  expect(restartsOf(bench)).toMatchObject({ worker: 1, other: 1 });
  expect(bench.events.filter((event) => event.startsWith('BackOff'))).not.toEqual([]);
  bench.runFor(9_000);
  expect(restartsOf(bench)).toEqual({ setup: 2, sidecar: 2, worker: 2, other: 2 });
});

test('preStop hooks do not run, and a kubelet that was restarted continues', () => {
  const bench = new NodeBench();
  const preStop = { exec: { command: ['sleep', '20'] } };
  bench.add(
    'job',
    {
      restartPolicy: 'Never',
      containers: [worker, shell('other', 'sleep 1000', { lifecycle: { preStop } })],
    },
    ignoresStop,
  );
  bench.runFor(3_500);
  bench.restartKubelet();
  bench.runFor(3_000);
  expect(restartsOf(bench)).toEqual({ worker: 1, other: 1 });
});

test('other exits end the pod as usual', () => {
  const bench = new NodeBench();
  const failing = { ...worker, command: ['sh', '-c', 'sleep 3; exit 1'] };
  bench.add('job', { restartPolicy: 'Never', containers: [failing, shell('other', 'sleep 5')] });
  bench.runFor(10_000);
  expect(restartsOf(bench)).toEqual({ worker: 0, other: 0 });
  expect(bench.status('job').phase).toBe('Failed');
  expect(startingOver(bench)).toBe('False');
});
