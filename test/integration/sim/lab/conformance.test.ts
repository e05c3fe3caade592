/** The workload `conformance` passes in a sound cluster, and names the promise that another one breaks. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab/index.ts';
import { specs } from '../../../../src/lab/stress/conformance/specs.ts';

const everySpec = { workloads: [{ run: 'conformance', rate: 80 }], seconds: 1 } as const;

test('each spec holds, and the objects are removed', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 3, simulated: { seed: 1 } });
  const { outcome, findings, text } = await stress(cluster, everySpec);
  expect(outcome, text).toBe('ok');
  // Only one of three specs gets the spare node.
  expect(findings.filter(({ claim }) => claim in specs)).toHaveLength(Object.keys(specs).length - 2);
  expect(await cluster.api.list('nodes')).toHaveLength(3);
});

async function startForgetful(): Promise<Cluster> {
  const cluster = await Cluster.start({ masters: 1, nodes: 3, simulated: { seed: 2 } });
  const create = cluster.api.create.bind(cluster.api);
  cluster.api.create = ({ spec, ...object }, options) => {
    const kept = { ...spec, activeDeadlineSeconds: undefined, readinessGates: undefined };
    return create({ ...object, ...(spec && { spec: kept }) }, options);
  };
  return cluster;
}

test('a state that does not come and a forbidden one violate their specs', async () => {
  await using cluster = await startForgetful();
  const { findings } = await stress(cluster, everySpec);
  const violated = findings
    .filter(({ outcome }) => outcome !== 'holds')
    .map(({ claim, details }) => [claim, ...details]);
  expect(violated.toSorted()).toEqual([
    ['a pod fails at its deadline', expect.stringContaining('Pod pod: .status.phase is "Running" instead of "Failed"')],
    ['a pod with a readiness gate is Ready only with that condition', expect.stringContaining('a forbidden state')],
  ]);
});

test('with faults from a function, a failed spec leaves the verdict unknown', async () => {
  await using cluster = await startForgetful();
  const { outcome, text } = await stress(cluster, { ...everySpec, faults: async () => {} });
  expect(outcome).toBe('unknown');
  expect(text).toContain('UNKNOWN   conformance: a pod fails at its deadline');
});

test('a cluster without the parts that the specs need is refused', async () => {
  const options = { ...everySpec, masters: 1, nodes: 0, simulated: { seed: 1 } };
  await expect(stress(options)).rejects.toThrow('conformance needs a node with simulated containers');
});
