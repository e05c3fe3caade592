/**
 * Times each call of `Cluster`, of an actor's context and of the CLI on a small input and on ten times that, in
 * simulation and on threads. A ratio of 10 means linear growth. `npm run bench -- calls`.
 */
import { factor, type Growth, measureGrowth } from './calls/measure.ts';
import type { Mode, Scene } from './calls/scene.ts';
import { scenes, untimed } from './calls/table.ts';
import type { Figure } from './statistics.ts';

const modes: readonly Mode[] = ['simulated', 'threads'];

export async function benchCalls(): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const scene of scenes) figures.push(...(await figuresOf(scene)));
  const others = Object.entries(untimed).map(([reason, calls]) => ({
    name: `not timed: ${reason}`,
    value: calls.split(', ').length,
    unit: 'names',
    note: calls,
  }));
  return [...figures.sort((left, right) => right.value - left.value), ...others];
}

/** The value of a figure is the higher ratio of the two modes. */
async function figuresOf(scene: Scene): Promise<Figure[]> {
  const results: (readonly [Mode, ReadonlyMap<string, Growth>])[] = [];
  for (const mode of scene.only === undefined ? modes : [scene.only])
    results.push([mode, await measureGrowth(scene, mode)]);
  return scene.steps.flatMap(([name]) => {
    if (name === null) return [];
    const found = results.flatMap(([mode, all]) => {
      const growth = all.get(name);
      return growth === undefined ? [] : { mode, ...growth };
    });
    const times = found.map(
      ({ mode, smallMs, largeMs }) => `${mode} ${smallMs.toFixed(1)} to ${largeMs.toFixed(0)} ms`,
    );
    const note = [`${scene.size} to ${factor * scene.size} ${scene.unit}`, ...times].join('; ');
    return { name, value: Math.max(...found.map(({ smallMs, largeMs }) => largeMs / smallMs)), unit: 'times', note };
  });
}
