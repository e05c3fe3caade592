/**
 * Runs in every worker thread: one host, which runs the thread's actors, and whose control interface is available over
 * Comlink. The entry points of threads call `runWorker` with their roles.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { expose } from 'comlink';
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs';
import { must } from '../../base/assert.ts';
import { switchBugs } from '../../base/bugs.ts';
import { noPodFaults } from '../../kubernetes/ports/pod-faults.ts';
import type { Role } from '../../runtime/actor/role.ts';
import { mapPodPorts } from '../nodejs/sockets/port-mapping.ts';
import { setPodFaults } from '../pod-fault-board.ts';
import { PortTable } from '../system/port-table.ts';
import { isIdle } from './is-idle.ts';
import { ReportSender } from './report-channel.ts';
import type { ThreadAssignment, ThreadStartup, WorkerControl } from './thread-control.ts';
import { ThreadWorld } from './thread-world.ts';

/** Runs a host that can start actors of these `roles`, until the thread is terminated. */
export function runWorker(roles: readonly Role[]): void {
  const { assignment } = workerData as ThreadStartup;
  let world: ThreadWorld | null = worldOf(assignment, roles);
  const incarnations: Pick<WorkerControl, 'begin' | 'finish'> = {
    begin: (next) => {
      world = worldOf(next, roles);
    },
    finish: () => {
      world?.end();
      void setPodFaults(noPodFaults);
      // Nothing else refers to the world, so its memory is free.
      world = null;
      return isIdle();
    },
  };
  const control = new Proxy(incarnations, {
    get: (own, name) => Reflect.get(own, name) ?? Reflect.get(world?.control() ?? own, name),
  });
  const creator = must(parentPort, 'runWorker runs in a worker thread');
  creator.on('message', (message) => {
    world?.endIfKilled();
    // Until its next turn, the sockets of a paused thread would still respond.
    if (message === null) world?.wake();
  });
  // After a kill or `process.exit`, the host gets no further turn, so nothing that the actors send here can leave.
  process.on('exit', () => world?.host.abandon());
  expose(control, nodeEndpoint(creator));
}

function worldOf(assignment: ThreadAssignment, roles: readonly Role[]): ThreadWorld {
  const { thread, clusterSeed, bugs, state, clock, podPorts, reports } = assignment;
  if (podPorts !== null) mapPodPorts(new PortTable(podPorts));
  switchBugs(bugs);
  const { report, flush: flushReports } = new ReportSender(reports);
  return new ThreadWorld({ thread, clusterSeed, roles, report, flushReports, state: new Int32Array(state), clock });
}
