/** A later subscription to a status must not disturb the order of an earlier one. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { linkPackages, temporaryProject } from '../../platform/io/user-modules/projects.ts';

const actors = `import { defineActor } from 'threemaster';
  const child = defineActor(import.meta.url, ({ stop }) => ({ asks: { leave: stop } }));
  export default defineActor(import.meta.url, ({ spawn }) => ({ asks: { spawn: () => spawn('child', child, { thread: 'other' }) } }));`;

test('terminated follows the last reply of a child, although the program keeps subscribing to its status', async () => {
  const folder = temporaryProject({ 'actors.mjs': actors });
  linkPackages(folder, 'threemaster');
  await using cluster = await Cluster.start({ kubernetes: false, masters: 1, simulated: { seed: 1 } });
  const parent = await cluster.spawn('parent', join(folder, 'actors.mjs'));
  for (let round = 0; round < 20; round += 1) {
    const child = await parent.ask('spawn');
    const seen: string[] = [];
    const watches = child.status$.subscribe((status) => seen.push(status));
    await cluster.sleep(10);
    const replied = child.ask('leave').then(() => seen.push('reply'));
    for (let step = 0; step < 50; step += 1) {
      watches.add(child.status$.subscribe());
      await cluster.sleep(0.2);
    }
    await replied;
    watches.unsubscribe();
    expect(seen).toEqual(['running', 'reply', 'terminated']);
  }
});
