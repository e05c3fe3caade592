/** The timeline of a leader's death. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { Timeline } from '../../../src/lab/reports/timeline.ts';

test('faults, elections and logs are listed in chronological order', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 3 }, masters: 3, nodes: 0 });
  using timeline = new Timeline(cluster);
  // Time is virtual: whoever leads is told by then.
  await cluster.sleep(100);
  const former = await cluster.leader();
  await former.kill();
  const leader = await cluster.waitForNewLeader(former);
  await cluster.sleep(100);
  const told = timeline.entries.filter(({ type }) => type !== 'log').map(({ about, text }) => `${about} ${text}`);
  expect(told).toEqual([
    expect.stringContaining(`${former.name} leads the store`),
    `${former.name} killed`,
    expect.stringContaining(`${leader.name} leads the store`),
  ]);
  expect(timeline.toMermaid()).toContain(`participant ${former.name.replace('-', '_')}`);
});
