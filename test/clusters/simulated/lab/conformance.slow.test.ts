/** The workload `conformance` passes in a sound cluster, and names the promise that another one breaks. */
import { afterEach, expect, test, vi } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { SpecRun } from '../../../../src/lab/stress/conformance/spec-run.ts';
import { specs } from '../../../../src/lab/stress/conformance/specs.ts';
import { stress } from '../../../../src/lab.ts';

const everySpec = { workloads: [{ run: 'conformance', rate: 80 }], seconds: 1 } as const;

afterEach(() => vi.restoreAllMocks());

test('each spec holds, and the objects are removed', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 3, simulated: { seed: 1 } });
  const { outcome, findings, notApplied, text } = await stress(cluster, everySpec);
  expect(outcome, text).toBe('ok');
  // Only one of three specs gets the spare node.
  expect(findings.filter(({ claim }) => claim in specs)).toHaveLength(Object.keys(specs).length - 2);
  expect(
    notApplied.filter(({ claim, reason }) => claim in specs && reason.includes('a node for itself')).length,
  ).toBeGreaterThanOrEqual(2);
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

test('each spec fails if no object ever changes after its creation', async () => {
  const { take } = SpecRun.prototype;
  vi.spyOn(SpecRun.prototype, 'spareNode').mockReturnValue('node-0');
  const seen = new Set<string>();
  vi.spyOn(SpecRun.prototype, 'take').mockImplementation(function (this: SpecRun, key, object) {
    const id = `${this.namespace} ${key}`;
    if (!seen.has(id)) take.call(this, key, object);
    seen.add(id);
  });
  const { findings } = await stress({ ...everySpec, masters: 1, nodes: 1, simulated: { seed: 1 } });
  const failed = new Set(findings.filter(({ outcome }) => outcome === 'violated').map(({ claim }) => claim));
  expect(Object.keys(specs).filter((claim) => !failed.has(claim))).toEqual([]);
});

test('a missing or forbidden state violates its spec, also after unrelated faults', async () => {
  await using cluster = await startForgetful();
  const steps = [{ skewClock: 'master-0', by: '1s', for: '1s' }, { deletePods: 'random pod' }];
  await cluster.api.create({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'other' },
    spec: { containers: [{ name: 'main', image: 'web' }] },
  });
  const { findings, notApplied } = await stress(cluster, { ...everySpec, faults: { steps } });
  const timed = 'the failure policy of a Job decides what an exit code means';
  expect(notApplied).toContainEqual(
    expect.objectContaining({ claim: timed, reason: 'skewClock of master-0 changes timestamps' }),
  );
  expect(findings.map(({ claim }) => claim)).not.toContain(timed);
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
  await expect(stress(options)).rejects.toThrow('conformance needs a node with fake containers');
});
