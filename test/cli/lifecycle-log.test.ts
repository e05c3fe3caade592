/** What `threemaster logs` shows of the lives of members, and which names it accepts. */
import { Subject } from 'rxjs';
import { expect, test } from 'vitest';
import { concerns, LogSources } from '../../src/cli/core/log-sources.ts';
import { logLifecycle } from '../../src/cli/lifecycle-log.ts';
import type { ClusterEvent, LogEntry } from '../../src/cluster/events.ts';
import { plainLine } from '../../src/cluster/reports/log-lines.ts';
import type { Clock } from '../../src/runtime/fabric/fabric.ts';

const nodes = ['node-10/kubelet', 'node-2/kubelet'];
const wallMs = 0;

function logOf(...events: readonly ClusterEvent[]): readonly LogEntry[] {
  const entries: LogEntry[] = [];
  const events$ = new Subject<ClusterEvent>();
  const actorPaths = (thread?: string) => (thread === 'nodes-0' ? nodes : ['master-0/store', 'balancer', ...nodes]);
  logLifecycle({ clock: { wallMs: () => wallMs } as Clock, events$, actorPaths }, (entry) => entries.push(entry));
  for (const event of events) events$.next(event);
  return entries;
}

test('the log of a component has what happens to it and to its member, also on a shared thread', () => {
  const log = logOf(
    { type: 'threadCrashed', wallMs, thread: 'nodes-0', reason: 'outOfMemory' },
    { type: 'actorStarted', wallMs, path: 'node-2/kubelet', incarnation: 2 },
    { type: 'paused', wallMs, name: 'node-2/kubelet' },
    { type: 'killed', wallMs, name: 'node-10' },
    { type: 'killed', wallMs, name: 'node-2' },
  );
  expect(log.filter(({ actor }) => concerns(actor, 'node-2/kubelet')).map(plainLine)).toEqual([
    'info from node-2/lifecycle: started, components: ["kubelet"]',
    'error from node-2/lifecycle: crashed, thread: nodes-0, reason: outOfMemory',
    'info from node-2/kubelet: started, incarnation: 2',
    'info from node-2/kubelet: paused',
    'info from node-2/lifecycle: killed',
  ]);
});

test.each([
  ['master-0', null],
  ['master-0/store', null],
  ['node-3/proxy', null],
  ['node-1', 'no member node-1; the members are balancer, cluster, master-0, node-2, node-3, node-10'],
  ['master-0/stor', 'no member master-0/stor; the components are master-0/store'],
  ['balancer/x', 'no member balancer/x; balancer has no components'],
])('the problem with the name %s is %j', (name, problem) => {
  const sources = new LogSources();
  const log = logOf({ type: 'actorStarted', wallMs, path: 'node-3/proxy', incarnation: 1 });
  for (const entry of log) sources.take(entry);
  expect(sources.problemWith(name)).toBe(problem);
});
