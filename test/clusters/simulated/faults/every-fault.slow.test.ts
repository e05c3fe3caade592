/**
 * Every fault has an effect or is refused. A simulation is deterministic, so a fault has an effect if the messages of
 * the cluster differ from those of the same run without it.
 */
import { describe, expect, test } from 'vitest';
import { faultNames } from '../../../../src/cluster/faults/core/kinds.ts';
import { Cluster, type ClusterOptions, type FaultStep } from '../../../../src/index.ts';
import { manifest, replicatedSpec, serviceSpec } from '../../../../src/lab/stress/core/manifests.ts';
import {
  type Cell,
  cellsIn,
  cellsOf,
  expectNoInjection,
  faultTable,
  prepareTargets,
  profiles,
  tableCluster,
} from '../../../support/cases/fault-table.ts';
import rooms from '../cluster/rooms-actor.ts';

const simulated = { seed: 1 };
const ignore = (): void => {};

interface Scene {
  /** Resolves with a cluster in the same state each time. */
  readonly open: () => Promise<Cluster>;
  readonly load: (cluster: Cluster) => readonly Promise<unknown>[];
}

/** Resolves with the traffic while a fault lasts and the cluster is under load, and with what the plan reports. */
async function observe({ open, load }: Scene, step: FaultStep) {
  await using cluster = await open();
  const over = new AbortController();
  const plan = cluster.faults.run({ steps: [{ at: '10ms', ...step }] }, { signal: over.signal });
  await cluster.sleep(5);
  const traffic: string[] = [];
  cluster.messages$.subscribe(({ from, to, bytes }) => traffic.push(`${cluster.nowMs()} ${from} ${to} ${bytes}`));
  cluster.inspection.logs$.subscribe(({ wallMs }) => traffic.push(`log ${wallMs}`));
  const clock = cluster.inspection.clock;
  await clock.drive(clock.sleep(20));
  for (const call of load(cluster)) call.catch(ignore);
  await clock.drive(clock.sleep(700));
  const seen = `${cluster.traceHash()} ${traffic.join()}`;
  over.abort();
  return { seen, prevented: (await plan).faults[0]?.prevented };
}

/** Resolves with the traffic without a fault. Faults that are armed but hit nothing must not change it. */
async function baselineOf(scene: Scene): Promise<string> {
  const ofLinks = await observe(scene, { partition: ['master-0', 'master-0'], for: '1h' });
  const ofHosts = await observe(scene, { skewClock: 'master-0', by: 0, for: '1h' });
  expect([ofLinks.prevented, ofHosts.prevented]).toEqual([expect.any(String), expect.any(String)]);
  expect(ofLinks.seen === ofHosts.seen).toBe(true);
  return ofLinks.seen;
}

/** Some links are used only in a failover, and some clocks only for the log entries of one. */
async function differsInFailover({ open, load }: Scene, { target, step }: Cell): Promise<boolean> {
  const master = /^master-\d/.exec(target)?.[0] ?? 'master-1';
  const failover: Scene = {
    open,
    load: (cluster) => [...load(cluster), cluster.kill(`${master}/api`), cluster.restart(`${master}/store`)],
  };
  return (await observe(failover, step('1h'))).seen !== (await baselineOf(failover));
}

async function check(scene: Scene, cells: readonly Cell[]): Promise<void> {
  const baseline = await baselineOf(scene);
  await using spare = await scene.open();
  for (const cell of cells) {
    if (!cell.hasEffect) await expectNoInjection(spare, cell);
    else {
      const { seen, prevented } = await observe(scene, cell.step('1h'));
      const differs = seen !== baseline || (await differsInFailover(scene, cell));
      expect.soft({ differs, prevented }, cell.name).toEqual({ differs: true, prevented: null });
    }
  }
}

function writes(cluster: Cluster): Promise<unknown>[] {
  const note = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'note-' } };
  const servers = cluster.inspection.roster.withPart('apiserver').map((master) => cluster.apiOf(master));
  for (const api of servers) api.watch('configmaps').subscribe({ error: ignore });
  return [cluster.api, ...servers].map((api) => api.create(note));
}

function replicas(name: string) {
  return manifest('ReplicaSet', { name }, { spec: replicatedSpec(name, 1) });
}

test('each kind of fault has a row', () => {
  expect(Object.keys(faultTable)).toEqual(faultNames);
});

describe.each(profiles)('with the profile %s', (profile) => {
  const bare: ClusterOptions = { profile, simulated, masters: 1, nodes: 0, controllers: [], scheduler: false };

  test('on the members of a cluster and their parts', async () => {
    await using original = await Cluster.start({ ...tableCluster, profile, simulated });
    const targets = await prepareTargets(original);
    await original.apiOf('master-0').create(replicas('old'));
    await original.sleep(3_000);
    const load = (cluster: Cluster) => [
      ...writes(cluster),
      cluster.apiOf('master-0').create(replicas('web')),
      cluster.apiOf('master-0').create(manifest('Service', { name: 'web' }, { spec: serviceSpec('web') })),
    ];
    await check({ open: () => original.fork(), load }, cellsIn(profile, targets));
  });

  test('on a single master with one thread', async () => {
    await using original = await Cluster.start({ ...bare, threadsPerMaster: 1 });
    const targets = { master: ['master-0'], apiserver: ['master-0/apiserver', 'master-0/store'] } as const;
    // Nobody else is there to lose a message, and the last master can't leave.
    const hitsOf = (fault: (typeof faultNames)[number]): readonly string[] => {
      if (['isolate', 'duplicate', 'reorder', 'removeMasters', 'deletePods'].includes(fault)) return [];
      // A clock belongs to a whole thread.
      if (fault === 'skewClock' || fault === 'driftClock') return ['master'];
      return fault === 'delay' || fault === 'drop' ? ['apiserver'] : faultTable[fault].hits;
    };
    const cells = faultNames.flatMap((fault) => cellsOf(fault, targets, hitsOf(fault)));
    await check({ open: () => original.fork(), load: writes }, cells);
  });

  test('on the actors of a user', async () => {
    const open = async (): Promise<Cluster> => {
      const cluster = await Cluster.start(bare);
      const chat = await cluster.spawn('chat', rooms, { thread: 'pool' });
      await chat.ask('open', { name: 'near' });
      await chat.ask('open', { name: 'far', thread: 'other' });
      return cluster;
    };
    const load = (cluster: Cluster) => {
      cluster.actor('chat/near').tell('forward', 'chat/far');
      return ['near', 'far'].map((name) => cluster.actor('chat').ask('count', name));
    };
    const targets = { actor: ['actor chat'], child: ['actor chat/near', 'actor chat/far'] } as const;
    const hitsOf = (fault: string): readonly string[] => {
      if (['kill', 'pause', 'slow'].includes(fault)) return ['actor', 'child'];
      return ['isolate', 'partition', 'delay', 'drop', 'duplicate', 'reorder'].includes(fault) ? ['child'] : [];
    };
    // The actor as a whole uses no other member here, which a plan can't know.
    const cells = faultNames
      .filter((fault) => faultTable[fault].subject === undefined)
      .flatMap((fault) => cellsOf(fault, targets, hitsOf(fault)))
      .filter(({ name }) => !/^(isolate|delay|drop) actor/.test(name));
    await check({ open, load }, cells);
  });
});

test('a fault whose target returns while it lasts is not reported as prevented', async () => {
  await using cluster = await Cluster.start({ simulated, masters: 3, nodes: 0, controllers: [], scheduler: false });
  const { faults } = await cluster.faults.run({
    steps: [
      { kill: 'master-1', for: '1s' },
      { at: '100ms', pause: 'master-1', for: '100ms' },
      { at: '500ms', isolate: 'master-1', for: '2s' },
      { at: '2s', kill: 'master-1', for: '1s' },
    ],
  });
  expect(faults.map(({ prevented }) => prevented)).toEqual([null, expect.stringContaining('is down'), null, null]);
});

test.for([{ from: 'actor a' }, { to: 'store leader' }, { except: ['random node'] }])(
  'disturb refuses %j, which only a plan understands',
  async (ends) => {
    await using cluster = await Cluster.start({ simulated, masters: 1, nodes: 0 });
    await expect(cluster.disturb({ from: '*', to: '*', drop: 1, ...ends })).rejects.toThrow('Give the name alone');
  },
);

test('a call is refused if the link inside a member does not exist', async () => {
  await using cluster = await Cluster.start({ simulated, masters: 1, nodes: 0 });
  const from = 'master-0/controllers';
  await expect(cluster.partition([from], ['master-0/scheduler'])).rejects.toThrow('no message goes from');
  await expect(cluster.disturb({ from, to: 'master-0/scheduler', drop: 1 })).rejects.toThrow('no message goes from');
  await cluster.disturb({ from, to: 'master-0/store', drop: 1 });
});
