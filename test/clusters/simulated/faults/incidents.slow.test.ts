/** The plans that the manual gives for common incidents, and the damage that a comparison reports. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { compare } from '../../../../src/lab/designs/compare.ts';

const page = readFileSync(new URL('../../../../docs/reference/faults.md', import.meta.url), 'utf8');
const rows = page.split('### Common incidents')[1].split('\n#')[0].split('\n');
const plans = rows.map((row) => [...row.matchAll(/`(\{.*?\})`/g)].map(([, step]) => step).join(', ')).filter(Boolean);

test('the table has six plans', () => expect(plans).toHaveLength(6));

test.each(plans)('%s has an effect', async (steps) => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 2, controllers: [], simulated: { seed: 1 } });
  const { faults } = await cluster.faults.run(`steps: [${steps}]`);
  expect(new Set(faults.map(({ prevented }) => prevented))).toEqual(new Set([null]));
});

test('a comparison counts lost Leases and NotReady nodes', async () => {
  const during = (step) => ({ steps: [{ at: '1s', for: '12s', ...step }] });
  const report = await compare(
    {
      quiet: { nodes: 2 },
      nodes: { nodes: 2, faults: during({ isolate: 'node-1' }) },
      masters: { faults: during({ partition: ['master-0', 'master-1', 'master-2'] }) },
    },
    { seeds: 1, seconds: 14, rate: 1 },
  );
  const [quiet, nodes, masters] = report.rows();
  expect(quiet).toMatchObject({ lostLeases: { median: 0 }, notReadyNodes: { median: 0 } });
  expect(nodes).toMatchObject({ lostLeases: { median: 0 }, notReadyNodes: { median: 1 } });
  expect(masters.lostLeases.median).toBeGreaterThanOrEqual(2);
  expect(report.text).toMatch(/LOST LEASES[^]*NOTREADY NODES[^]*no nodes/);
});
