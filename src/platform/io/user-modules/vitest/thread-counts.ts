/**
 * Adds the code that actors run on worker threads to Vitest's coverage report. Vitest measures only the test's own
 * thread, so each worker collects V8's coverage counts itself and broadcasts them when an actor ends.
 */

import type { Session } from 'node:inspector';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { BroadcastChannel, threadId } from 'node:worker_threads';
import type { CompiledFile } from '../../../../runtime/ports/modules-port.ts';
import { pathOf } from '../module-url.ts';
import { VitestWorker } from './vitest-worker.ts';

let receiver: BroadcastChannel | undefined;
let counter: Counter | undefined;

/** Passes the counts of other threads to Vitest from now on. Returns the name of the channel for them. */
export function receiveCounts(): string {
  const name = `threemaster coverage ${threadId}`;
  if (receiver !== undefined) return name;
  receiver = new BroadcastChannel(name);
  receiver.onmessage = (event) => VitestWorker.measuring()?.report((event as MessageEvent).data);
  receiver.unref();
  return name;
}

/** Counts what this thread runs of these files. Must be called before they are compiled. */
export function startCounting(files: readonly CompiledFile[], channel: string): void {
  if ('__vitest_worker__' in globalThis) return;
  counter ??= new Counter(channel);
  for (const { url } of files) counter.paths.add(pathOf(url));
}

/** Sends what was counted since the last time, once for all actors that end together. */
export function sendCountsSoon(): void {
  counter?.sendSoon();
}

class Counter {
  readonly paths = new Set<string>();
  readonly #session: Session;
  readonly #channel: string;
  #isDue = false;

  constructor(channel: string) {
    const inspector = createRequire(import.meta.url)('node:inspector') as typeof import('node:inspector');
    this.#channel = channel;
    this.#session = new inspector.Session();
    this.#session.connect();
    this.#session.post('Profiler.enable');
    this.#session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
    process.once('exit', () => this.#send());
  }

  sendSoon(): void {
    if (!this.#isDue) queueMicrotask(() => this.#send());
    this.#isDue = true;
  }

  /** A session on its own thread replies synchronously. */
  #send(): void {
    this.#isDue = false;
    this.#session.post('Profiler.takePreciseCoverage', (error, taken) => {
      if (error) return;
      const scripts = taken.result.filter(({ url }) => url.startsWith('file:') && this.paths.has(fileURLToPath(url)));
      const channel = new BroadcastChannel(this.#channel);
      if (scripts.length > 0) channel.postMessage(scripts);
      channel.close();
    });
  }
}
