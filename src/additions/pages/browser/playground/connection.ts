/**
 * Runs in the page of the playground. It starts the simulated cluster in a Web Worker, and gives the page the means to
 * control and to watch it.
 */

import { proxy, type Remote, wrap } from 'comlink';
import type { DashboardSource, Update } from '../../dashboard/core/source.ts';
import type { Run } from '../../playground/core/address.ts';
import type { PlaygroundControls, PlaygroundState, PlaygroundWorker } from '../../playground/core/remote.ts';
import type { Setup } from '../../playground/core/setup.ts';

export interface Connection {
  /** Calls that are made during the start wait for its end. Callbacks must be wrapped by `proxy`. */
  readonly use: (action: (controls: Remote<PlaygroundControls>) => unknown) => void;
  readonly source: DashboardSource;
  readonly close: () => void;
}

export function connect(
  script: string,
  run: Run,
  onState: (state: PlaygroundState) => void,
  onFailure: (message: string) => void,
): Connection {
  const worker = new Worker(script);
  const fail = (error: unknown): void => onFailure((error as Error).message);
  worker.addEventListener('error', fail);
  const open = wrap<PlaygroundWorker<unknown>>(worker);
  const perFrame = frameBatcher();
  const opened = open(run, proxy(perFrame(onState)), proxy(fail)) as Promise<Remote<PlaygroundControls>>;
  const use: Connection['use'] = (action) => void opened.then(action).catch(fail);
  use(() => {});
  let lastId = 0;
  const source: DashboardSource = {
    watch(query, listener) {
      lastId += 1;
      const id = lastId;
      let isOpen = true;
      const take = (update: Update<unknown>): void => void (isOpen && listener(update as Update<never>));
      use((controls) => controls.watch(id, query, proxy(perFrame(take))));
      return () => {
        isOpen = false;
        use((controls) => controls.unwatch(id));
      };
    },
    send: (command, done) => use((controls) => controls.send(command, proxy(done))),
  };
  return { use, source, close: () => worker.terminate() };
}

/**
 * Returns a function that wraps listeners, so that they all get their latest value in the same animation frame. Each
 * listener has its own message port, and on a slow computer some parts of the page would otherwise lag behind others.
 */
function frameBatcher(): <Value>(listener: (value: Value) => void) => (value: Value) => void {
  const pending = new Map<unknown, () => void>();
  const flush = (): void => {
    const deliveries = [...pending.values()];
    pending.clear();
    for (const deliver of deliveries) deliver();
  };
  return (listener) => (value) => {
    if (pending.size === 0) requestAnimationFrame(flush);
    pending.set(listener, () => listener(value));
  };
}

/**
 * Starts a cluster only to see whether it can run. Calls `done` with the reason why it cannot, or with null. The
 * returned function cancels this.
 */
export function tryStart(script: string, setup: Setup, done: (problem: string | null) => void): () => void {
  let isOpen = true;
  const cancel = (): void => {
    isOpen = false;
    close();
  };
  const end = (problem: string | null): void => {
    if (!isOpen) return;
    cancel();
    done(problem);
  };
  const { close } = connect(script, { setup, actions: [] }, () => end(null), end);
  return cancel;
}
