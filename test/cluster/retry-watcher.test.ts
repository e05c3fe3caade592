/** When a watch of the library leaves its API server. */
import { NEVER, Subject } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type RetryWatcher, watchOver } from '../../src/cluster/api/retry-watcher.ts';
import { apiServerPath } from '../../src/cluster/topology/names.ts';
import { builtInRegistry } from '../../src/kubernetes/kinds/registry.ts';

test('a watch leaves a silent server as soon as a check finds that it does not run', () => {
  let running = ['master-0', 'master-1'].map(apiServerPath);
  const opened: string[] = [];
  const recheck$ = new Subject<void>();
  const timers = new Map<() => void, number>();
  const check = (): void => {
    recheck$.next();
    for (const [run, delayMs] of timers) if (delayMs < 1_000 && timers.delete(run)) run();
  };
  const watching = watchOver({
    bridge: { stream: (server: string) => opened.push(server) && NEVER, closed$: NEVER },
    fabric: {
      trueMs: () => 0,
      after: (delayMs: number, run: () => void) => timers.set(run, delayMs) && (() => timers.delete(run)),
    },
    running: () => running,
    first: () => running[0],
    info: builtInRegistry().preferredResource({ group: '', resource: 'pods' }),
    selection: {},
    recheck$,
  } as unknown as RetryWatcher).subscribe();
  check();
  expect(opened).toEqual(['master-0/apiserver']);
  running = running.slice(1);
  check();
  expect(opened).toEqual(['master-0/apiserver', 'master-1/apiserver']);
  watching.unsubscribe();
  expect([recheck$.observed, timers.size]).toEqual([false, 0]);
});

test('a watch leaves a server 20 s after its last item', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const running = ['master-0', 'master-1'].map(apiServerPath);
  const opened: string[] = [];
  const items$ = new Subject();
  const after = (delayMs, run) => {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  };
  const watching = watchOver({
    bridge: { stream: (server: string) => opened.push(server) && items$, closed$: NEVER },
    fabric: { trueMs: () => Date.now(), after },
    running: () => running,
    first: () => running[0],
    info: builtInRegistry().preferredResource({ group: '', resource: 'pods' }),
    selection: {},
  } as unknown as RetryWatcher).subscribe();
  vi.advanceTimersByTime(1_000);
  items$.next({ type: 'head', status: 200 });
  vi.advanceTimersByTime(19_900);
  expect(opened).toEqual(running.slice(0, 1));
  vi.advanceTimersByTime(200);
  expect(opened).toEqual(running);
  watching.unsubscribe();
});
