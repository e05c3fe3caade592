/**
 * No object that the API server accepts makes a controller, the scheduler or a kubelet throw, crash or hang. Method:
 * objects of all built-in kinds get boundary values in random fields, also in their status. Many of them go one by one
 * to the pure cores, and a whole scene of them runs in a simulated cluster. `BOUNDARY_TIMES=N` runs N times as many.
 */
import { Worker } from 'node:worker_threads';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { controllerNames } from '../../../src/control-plane/controllers/names.ts';
import { SceneCluster } from './scene.ts';
import { SingleObjects } from './single-objects.ts';
import { runWholeCluster } from './whole-cluster.ts';

const times = Number(process.env['BOUNDARY_TIMES'] ?? 1);
const seeds = fc.noBias(fc.nat());
/** A case takes milliseconds, and a whole cluster some seconds. */
const hangMs = 600_000;
const timeout = times * 2 * hangMs;

/** An endless loop also blocks the timeout of Vitest, so another thread names the seed and ends the process. */
function watchForHangs(): AsyncDisposable & { readonly begin: (seed: number) => void } {
  const code = `let timer;
    require('node:worker_threads').parentPort.on('message', (seed) => {
      clearTimeout(timer);
      timer = setTimeout(() => {
        require('node:fs').writeSync(2, 'The case with the seed ' + seed + ' has not ended within ${hangMs} ms.\\n');
        process.kill(process.pid, 'SIGKILL');
      }, ${hangMs});
    });`;
  const watchdog = new Worker(code, { eval: true, execArgv: [] });
  return {
    begin: (seed) => watchdog.postMessage(seed, []),
    [Symbol.asyncDispose]: async () => void (await watchdog.terminate()),
  };
}

test('every controller, the scheduler and the kubelet handle any accepted object', { timeout }, async () => {
  await using watchdog = watchForHangs();
  await using world = await SceneCluster.start(1);
  const objects = await SingleObjects.of(world);
  await objects.runUnedited();
  const uncovered = [...controllerNames, 'scheduler', 'kubelet'].filter(
    (name) => !objects.components.covered.has(name),
  );
  expect(uncovered, 'no object of scene.yaml gives these components work; add one').toEqual([]);
  const property = fc.property(seeds, async (seed) => {
    watchdog.begin(seed);
    await objects.run(seed);
    expect([...world.problems]).toEqual([]);
  });
  await fc.assert(property, { numRuns: times * 800, endOnFailure: true });
});

test('a cluster runs, changes and deletes accepted objects without an exception', { timeout }, async () => {
  await using watchdog = watchForHangs();
  const property = fc.property(seeds, async (seed) => {
    watchdog.begin(seed);
    const { problems, edits } = await runWholeCluster(seed);
    expect(problems, `the accepted edits were\n${edits.join('\n')}\n`).toEqual([]);
    expect(edits.length).toBeGreaterThan(100);
  });
  await fc.assert(property, { numRuns: times, endOnFailure: true });
});
