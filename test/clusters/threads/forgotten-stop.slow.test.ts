/** A program that forgets `stop` gets a hint, but none while it has anything else to wait for. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';

/** Each step lasts longer than it takes to get the hint. Its timer is unref'd, so that it does not count as work. */
const program = (steps: string): string => `
  import { Worker } from 'node:worker_threads';
  import process from 'node:process';
  import { Cluster } from 'threemaster';
  const cluster = await Cluster.start({ nodes: 0, controllers: [], scheduler: false });
  const stepMs = 3_500;
  const step = (ms = stepMs) => new Promise((resolve) => setTimeout(resolve, ms).unref());
  ${steps}
  console.error('done');`;

test.concurrent.for([
  ['a timer', 'await new Promise((resolve) => setTimeout(resolve, stepMs));'],
  ['a call', "await cluster.waitFor('pod/web', 'Ready', { timeoutMs: stepMs }).catch(() => {});"],
  ['a series of calls', "for (let i = 0; i < 7; i++) { await cluster.store.get('a'); await step(stepMs / 7); }"],
  ['a subscription', 'const open = cluster.events$.subscribe(); await step(); open.unsubscribe();'],
  [
    'a thread that can send messages',
    "const worker = new Worker('setInterval(() => {}, 1e3)', { eval: true }).on('message', () => {}); await step(); await worker.terminate();",
  ],
] as const)('the hint comes only after %s has ended', async ([, steps], { onTestFinished }) => {
  const child = spawn(process.execPath, ['--input-type=module', '-e', program(steps)]);
  onTestFinished(() => void child.kill());
  const lines = createInterface({ input: child.stderr })[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe('done');
  expect((await lines.next()).value).toContain('call `await cluster.stop()`');
  expect(child.exitCode).toBeNull();
});
