/** A pod that starts has many statuses within milliseconds. Only the one that lasts is written. */
import { describe, expect, test } from 'vitest';
import { NodeBench } from './node-bench.ts';

const limits = { statusSettlingMs: 100 };

test('the first status of a pod that starts quickly is Running', () => {
  const bench = new NodeBench({ limits });
  bench.add('web', {}, { startLatencyMs: 50 });
  bench.runFor(1_000);
  expect(bench.transcript).toEqual(['0.05s web Running ready main=running#0']);
});

test('the status of a pod that starts slowly is written after the time of settling', () => {
  const bench = new NodeBench({ limits });
  bench.add('web', {}, { startLatencyMs: 5_000 });
  bench.runFor(99);
  expect(bench.transcript).toEqual([]);
  bench.runFor(10_000);
  expect(bench.transcript).toEqual([
    '0.1s web Pending main=ContainerCreating#0',
    '5s web Running ready main=running#0',
  ]);
});

test('a pod that ends does not wait', () => {
  const bench = new NodeBench({ limits });
  bench.add('job', { restartPolicy: 'Never' }, { runMs: 20, exitCode: 3 });
  bench.runFor(20);
  expect(bench.transcript.at(-1)).toBe('0.02s job Failed main=exit3#0');
});

test('an image that cannot be pulled is reported at once', () => {
  const bench = new NodeBench({ limits });
  bench.add('web', {}, { pullError: 'no such image' });
  bench.runFor(50);
  expect(bench.transcript[0]).toBe('0s web Pending main=ErrImagePull#0');
});

describe('a pod whose container gets another image', () => {
  const replaced = (startLatencyMs: number, image: string): readonly string[] => {
    const bench = new NodeBench({
      limits: { replacementSettlingMs: 1_000 },
      profiles: { gone: { pullError: 'no such image' } },
    });
    bench.add('web', {}, { startLatencyMs });
    bench.runFor(10_000);
    const written = bench.transcript.length;
    const pod = bench.pod('web');
    const containers = [{ name: 'main', image, imagePullPolicy: 'IfNotPresent' }];
    bench.set({ ...pod, spec: { ...pod.spec, containers } });
    bench.runFor(9_000);
    return bench.transcript.slice(written);
  };

  test('stays ready if the next container starts soon', () => {
    expect(replaced(500, 'app:v2')).toEqual(['10.5s web Running ready main=running#1']);
  });

  test('is not ready if that takes longer', () => {
    expect(replaced(4_000, 'app:v2')).toEqual([
      '11s web Running main=ContainerCreating#0',
      '14s web Running ready main=running#1',
    ]);
  });

  test('shows at once that the image cannot be pulled', () => {
    expect(replaced(0, 'gone')[0]).toBe('10s web Running main=ErrImagePull#0');
  });
});
