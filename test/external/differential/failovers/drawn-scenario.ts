/** Runs a drawn scenario: arranges the leaders, injects the faults, and observes until the cluster has recovered. */
import { type ControlPlane, type Layout, mastersWith, until } from './control-plane.ts';
import { type Drawn, describe, draw, type TimedFault } from './draw.ts';
import { Observer } from './observer.ts';
import { type Findings, isSuccess, openWatch, send } from './probe.ts';
import { recover, type Scenario } from './scenarios.ts';

const leases = { controllers: 'kube-controller-manager', scheduler: 'kube-scheduler' } as const;
type Elected = keyof typeof leases;
const elected: readonly Elected[] = ['controllers', 'scheduler'];

/** The observation lasts at least this long after the last fault, and at most three times as long. */
const aftermathMs = 30_000;

export function drawnScenario(seed: number): Scenario {
  const drawn = draw(seed);
  const layout: Layout = { masters: Object.values(drawn.masters), hasBalancer: drawn.hasBalancer };
  return {
    name: `seed ${seed}: ${describe(drawn)}`,
    seed,
    layout,
    rounds: 5,
    prepare: (plane) => arrange(plane, drawn),
    run: (plane) => run(plane, drawn),
  };
}

/** Turns `leader/store` into `master-0/store`. */
function resolve({ masters }: Drawn, name: string): string {
  return name.replace(/^\w+/, (role) => `master-${Object.keys(masters).indexOf(role)}`);
}

function leaseOf(role: Elected): string {
  return `/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${leases[role]}`;
}

async function arrange(plane: ControlPlane, drawn: Drawn): Promise<void> {
  await plane.moveStoreLeader(resolve(drawn, 'leader'));
  await Promise.all(elected.map((role) => elect(plane, role, resolve(drawn, drawn[role]))));
  await recover(plane);
  await Observer.warmUp(plane);
  for (const role of ['store', ...elected] as const) {
    const expected = resolve(drawn, role === 'store' ? 'leader' : drawn[role]);
    // A busy machine can have an election at any time.
    if ((await plane.leaderOf(role)) !== expected) return arrange(plane, drawn);
  }
}

/** Kills the rivals of a candidate, and deletes the Lease so that it need not expire. */
async function elect(plane: ControlPlane, role: Elected, master: string): Promise<void> {
  if ((await plane.leaderOf(role)) === master) return;
  const rivals = mastersWith(plane.layout, role).filter((each) => each !== master);
  for (const rival of rivals) await plane.inject({ type: 'kill', target: `${rival}/${role}` });
  await send(plane, master, { method: 'DELETE', target: leaseOf(role) });
  await until(plane, `${master} to lead the ${role}`, async () => (await plane.leaderOf(role)) === master);
}

function holderOf(plane: ControlPlane, role: Elected): Promise<string> {
  return until(plane, `the Lease of the ${role}`, async () => {
    for (const master of mastersWith(plane.layout, 'api')) {
      const read = await send(plane, master, { method: 'GET', target: leaseOf(role) }, 1_000);
      if (isSuccess(read)) return JSON.parse(read.text).spec.holderIdentity ?? '';
    }
  });
}

async function run(plane: ControlPlane, drawn: Drawn): Promise<Findings> {
  const holders = () => Promise.all(elected.map((role) => holderOf(plane, role)));
  const before = await holders();
  const client = resolve(drawn, drawn.client);
  const closeWatch = await openWatch(plane, client);
  const observer = new Observer(plane, drawn.hasBalancer ? 'balancer' : client);
  const injected = Promise.all(drawn.faults.map((fault) => inject(plane, drawn, fault)));
  const endMs = Math.max(...drawn.faults.map(({ atS, forS }) => atS + forS)) * 1_000;
  await Promise.all([injected, plane.sleep(endMs + aftermathMs)]);
  while (!observer.hasRecovered() && observer.elapsedMs() < endMs + 3 * aftermathMs) await plane.sleep(1_000);
  const watch = closeWatch();
  const slowing = drawn.faults.find(({ type }) => type === 'delay' || type === 'slowDisk' || type === 'slow');
  const seen = await observer.stop(endMs, slowing);
  const after = await holders();
  const changes = elected.map((role, index) => [
    `holder of the ${role}`,
    [after[index] === before[index] ? 'same' : 'new'],
  ]);
  return { ...seen, ...watch, ...Object.fromEntries(changes) };
}

async function inject(plane: ControlPlane, drawn: Drawn, fault: TimedFault): Promise<void> {
  await plane.sleep(fault.atS * 1_000);
  const over = plane.sleep(fault.forS * 1_000);
  const peers = 'peers' in fault ? { peers: fault.peers.map((peer) => resolve(drawn, peer)) } : {};
  const end = await plane.inject({ ...fault, ...peers, target: resolve(drawn, fault.target) });
  await over;
  await end();
}
