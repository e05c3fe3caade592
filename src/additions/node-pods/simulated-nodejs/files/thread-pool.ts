/**
 * Models the thread pool of libuv for the program of a pod in a simulation: the asynchronous calls of `node:fs` behave
 * as if they ran on other threads, while the event loop continues.
 */
import type { Random } from '../../../../base/random.ts';
import type { SystemCalls } from '../../../../runtime/sim/disk/system-calls.ts';
import type { EventLoop } from '../event-loop.ts';
import type { FsTiming } from './fs-module.ts';

export function threadPool(calls: SystemCalls, loop: EventLoop, random: Random): Pick<FsTiming, 'wait' | 'inPool'> {
  return {
    // Concurrent calls begin in any order.
    wait: () => new Promise((resolve) => setImmediate(random.chance(0.5) ? resolve : () => void setImmediate(resolve))),
    async inPool(run) {
      const thread = calls.newThread();
      try {
        return calls.runOn(thread, run);
      } finally {
        if (thread.isBlocked) {
          const release = loop.hold('FSReqCallback');
          await new Promise<void>((resolve) => thread.afterCalls(() => loop.post(resolve)));
          release();
        }
      }
    },
  };
}
