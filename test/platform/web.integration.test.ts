/** The entry point for browsers also works in Node.js, as in the unit tests of a web application. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const importing = "const { Cluster } = await import('threemaster/browser');";
const running = `${importing}
  const cluster = await Cluster.start({ kubernetes: false, simulated: { seed: 1 } });
  await cluster.store.put('a', 'b');
  await cluster.stop();`;

test.for([
  ['imports it', importing],
  ['runs a cluster', running],
])('a program that %s ends by itself', async ([, program]) => {
  const words = ['--input-type=module', '-e', `${program} console.log('done');`];
  expect((await promisify(execFile)(process.execPath, words, { timeout: 60_000 })).stdout).toBe('done\n');
});
