/**
 * Every fault has an effect or is refused, on threads. The cells without an effect are those of the simulation. Runs
 * on threads can't be compared with each other, so each kind of fault has a probe that sees what it does.
 */
import { concatMap, filter, firstValueFrom, skip } from 'rxjs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type FaultName, faultNames } from '../../../src/cluster/faults/core/kinds.ts';
import { Cluster, type FaultStep } from '../../../src/index.ts';
import { manifest, replicatedSpec } from '../../../src/lab/stress/core/manifests.ts';
import {
  cellsIn,
  expectNoInjection,
  prepareTargets,
  profiles,
  type Targets,
  tableCluster,
} from '../../support/cases/fault-table.ts';
import sequence from './sequence-actor.ts';

const note = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'note-' } };
const lateMs = 1_500;

describe.each(profiles)('with the profile %s', (profile) => {
  describe('in a cluster with all kinds of members', () => {
    test('a fault that can have no effect is refused or reported', async () => {
      // Roles must stay where they are on a busy machine.
      await using cluster = await Cluster.start({ ...tableCluster, profile, timing: { roleLeaseSeconds: 15 } });
      const targets: Targets = {
        ...(await prepareTargets(cluster)),
        proxy: ['machine/proxy', 'master-1/store'],
        dns: ['machine/dns', 'master-1/store'],
        gateway: ['master-1/gateway', 'master-1/apiserver'],
      };
      const isOfLinks = (name: string): boolean => /^(partition|delay|drop|duplicate|reorder) /.test(name);
      const cells = cellsIn(profile, targets).filter(
        ({ name, hasEffect }) => !hasEffect && (isOfLinks(name) || !/ (proxy|dns|gateway)$/.test(name)),
      );
      // Only on threads is there a proxy of the machine, which exchanges tells with those of the nodes.
      for (const cell of cells.filter(({ name }) => !/^(duplicate|reorder) node$/.test(name)))
        await expectNoInjection(cluster, cell);
    }, 600_000);
  });

  describe('on a single master without failover', () => {
    let cluster: Cluster;
    let count = 0;
    /** A pod is late after three times what the first one took. */
    let podLateMs = lateMs;
    beforeAll(async () => {
      const threadsPerMaster = profile === 'fast' ? 2 : 1;
      const timing = { roleLeaseSeconds: 60 };
      cluster = await Cluster.start({ profile, masters: 1, nodes: 1, threadsPerMaster, timing });
      for (const name of ['one', 'other']) await cluster.spawn(name, sequence);
      const fromMs = cluster.nowMs();
      await runPod();
      podLateMs += 3 * (cluster.nowMs() - fromMs);
    });
    afterAll(() => cluster.stop());

    const write = () => cluster.api.create(note, { timeoutMs: 60_000 });
    const watchWrite = async (): Promise<void> => {
      await write();
      const { length } = await cluster.api.list('configmaps');
      // The existing objects can come from a list, so only a later one shows the delay of the watch.
      const events$ = cluster.api.watch('configmaps').pipe(filter(({ type }) => type === 'ADDED'));
      const writeMore = (_event: unknown, index: number) => (index === 0 ? write() : Promise.resolve());
      await firstValueFrom(events$.pipe(concatMap(writeMore), skip(length)));
    };
    const runPod = async (): Promise<void> => {
      count += 1;
      const name = `web-${count}`;
      await cluster.api.create(manifest('ReplicaSet', { name }, { spec: replicatedSpec(name, 1) }));
      const read = () => cluster.api.get<{ status?: { readyReplicas?: number } }>(`replicaset/${name}`);
      while ((await read()).status?.readyReplicas !== 1) await cluster.sleep(200);
    };
    /** Returns a probe that is true if work fails or waits. */
    const stalls = (work: () => Promise<unknown>) => async () => {
      const done = work().then(
        () => false,
        () => true,
      );
      return Promise.race([done, cluster.sleep(work === runPod ? podLateMs : lateMs).then(() => true)]);
    };
    const isAhead = async () => Date.parse((await write()).metadata.creationTimestamp ?? '') > Date.now() + 2_000;
    const received = async (): Promise<number[]> => {
      await cluster.actor('one').ask('send', 'other');
      await cluster.sleep(100);
      return cluster.actor<typeof sequence>('other').ask('take');
    };
    const hasChanged = (read: () => Promise<unknown>, former: unknown) => async () => (await read()) !== former;
    const inside = { to: 'master-0/store' };

    /** Runs a fault until its probe is true, and waits until the cluster works again. */
    async function expectEffect(step: object, probe: () => Promise<boolean>): Promise<void> {
      const over = new AbortController();
      let onFault;
      const begun = new Promise((resolve) => (onFault = resolve));
      const plan = cluster.faults.run({ steps: [step as FaultStep] }, { signal: over.signal, onFault });
      await begun;
      await expect
        .poll(probe, { timeout: 100_000 })
        .toBe(true)
        .finally(() => over.abort());
      expect((await plan).faults).toMatchObject([{ prevented: null }]);
      await cluster.ready();
    }

    const lasting = (step: object, probe: () => Promise<boolean>) => () => expectEffect({ for: '1h', ...step }, probe);
    const probes: Readonly<Record<FaultName, readonly (() => Promise<void>)[]>> = {
      partition: [
        lasting({ partition: ['master-0/api', 'master-0/store'] }, stalls(write)),
        lasting({ partition: ['master-0/controllers', 'master-0/apiserver'] }, stalls(runPod)),
        lasting({ partition: ['master-0/scheduler', 'master-0/gateway'], oneWay: true }, stalls(runPod)),
        lasting({ partition: ['node-0/kubelet', 'node-0/runtime'] }, stalls(runPod)),
      ],
      pause: ['master-0/scheduler', 'master-0/controllers/replicaset-controller', 'node-0/runtime'].map((pause) =>
        lasting({ pause }, stalls(runPod)),
      ),
      slow: [lasting({ slow: 'master-0/apiserver', run: '1ms', of: '1h' }, stalls(write))],
      isolate: ['master-0/api', 'node-0'].map((isolate) => lasting({ isolate }, stalls(runPod))),
      delay: [lasting({ delay: 'master-0/apiserver', ...inside, by: lateMs }, stalls(write))],
      drop: [
        lasting({ drop: 'master-0/apiserver', ...inside, chance: 1 }, stalls(write)),
        lasting({ drop: 'program', chance: 1 }, stalls(write)),
      ],
      duplicate: [
        lasting({ duplicate: 'actor one', chance: 1 }, async () => {
          const numbers = await received();
          return new Set(numbers).size < numbers.length;
        }),
      ],
      reorder: [
        lasting({ reorder: 'actor one', chance: 1 }, async () =>
          (await received()).some((number, index, all) => number < (all[index - 1] ?? 0)),
        ),
      ],
      slowDisk: [lasting({ slowDisk: 'master-0', by: 2 * lateMs }, stalls(write))],
      fullDisk: [lasting({ fullDisk: 'master-0' }, stalls(write))],
      failingDisk: [lasting({ failingDisk: 'master-0', chance: 1 }, stalls(write))],
      refuseWrites: [lasting({ refuseWrites: 'master-0', chance: 1 }, stalls(write))],
      delayWatches: [lasting({ delayWatches: 'master-0', by: 2 * lateMs }, stalls(watchWrite))],
      compact: [
        () =>
          expectEffect({ compact: 'history' }, () =>
            cluster.store.get('any', { revision: 1 as never }).then(
              () => false,
              () => true,
            ),
          ),
      ],
      deletePods: [
        async () => {
          await runPod();
          const [pod] = await cluster.api.list('pods');
          const exists = async () =>
            (await cluster.api.list('pods')).some((each) => each.metadata.uid === pod?.metadata.uid);
          await expectEffect({ deletePods: 'every pod' }, hasChanged(exists, true));
        },
      ],
      rollout: [
        async () => {
          await cluster.api.create(manifest('Deployment', { name: 'shop' }, { spec: replicatedSpec('shop', 1) }));
          await cluster.waitFor('deployment/shop', 'Available');
          const names = async () => (await cluster.api.list('pods')).map(({ metadata }) => metadata.name);
          const old = (await names()).find((name) => name?.startsWith('shop-'));
          await expectEffect({ rollout: 'deployment/shop' }, async () => !(await names()).includes(old));
        },
      ],
      drain: [lasting({ drain: 'node-0' }, stalls(runPod))],
      kill: ['node-0/kubelet', 'master-0/controllers/replicaset-controller'].map((kill) =>
        lasting({ kill }, stalls(runPod)),
      ),
      skewClock: [lasting({ skewClock: 'master-0', by: '10s' }, isAhead)],
      driftClock: [lasting({ driftClock: 'master-0', rate: 3 }, isAhead)],
      addMasters: [() => expectEffect({ addMasters: 1 }, async () => (await cluster.storeStatuses()).length === 2)],
      removeMasters: [
        () => expectEffect({ removeMasters: 'master-1' }, async () => (await cluster.storeStatuses()).length === 1),
      ],
      upgrade: [lasting({ upgrade: 'master-0', version: '1.33' }, stalls(write))],
    };

    test('each kind of fault has a probe', () => {
      expect(Object.keys(probes).toSorted()).toEqual(faultNames.toSorted());
    });

    test('without a fault, the probes see nothing', async () => {
      for (const work of [write, watchWrite, runPod]) await expect.poll(stalls(work)).toBe(false);
      expect(await isAhead()).toBe(false);
    });

    test.each(Object.entries(probes))('%s has an effect', async (_fault, runs) => {
      for (const run of runs) await run();
    });
  });
});
