/**
 * What an operator does on purpose, and what it costs a client. The masters have no controllers or scheduler, and an API
 * server only where it is measured, so that the real programs leave the CPUs idle.
 */
import { must } from '../../../../src/base/assert.ts';
import { type ControlPlane, type Layout, mastersWith, type Part, until } from './control-plane.ts';
import { type Findings, isSuccess, kindOf, openWatch, outageOf, send, write, writesTo } from './probe.ts';
import type { Scenario } from './scenarios.ts';

const stacked: readonly Part[] = ['store', 'api'];
const replica: readonly Part[] = ['store'];
/** The master whose API server the client uses. */
const home = 'master-0';
const three: Layout = { masters: [stacked, replica, replica] };
const twoServers: Layout = { masters: [stacked, stacked, replica] };
const rounds = 10;

export const operations: readonly Scenario[] = [
  {
    name: 'a master is added',
    layout: three,
    rounds,
    prepare: (plane) => arrange(plane, 3),
    run: (plane) => whileWriting(plane, () => untilServing(plane, () => plane.addMaster(stacked))),
  },
  { name: 'a learner is promoted', layout: three, rounds, prepare: (plane) => arrange(plane, 3), run: promote },
  removal('a follower is removed', 2),
  removal('the leader is removed', 1),
  {
    name: 'the replica that serves the client restarts gracefully',
    layout: three,
    rounds,
    prepare: (plane) => arrange(plane, 3),
    run: (plane) => whileWriting(plane, () => untilServing(plane, () => restart(plane, home, `${home}/store`))),
  },
  masterRestart('the master of a follower restarts gracefully', 2),
  masterRestart('the master of the leader restarts gracefully', 1),
  {
    name: 'all three masters are replaced in turn',
    layout: { masters: [stacked, stacked, stacked] },
    rounds,
    prepare: (plane) => arrange(plane, 3, 0),
    run: replaceAll,
  },
  {
    name: 'one master gets a second and a third replica',
    layout: { masters: [stacked] },
    rounds,
    prepare: (plane) => arrange(plane, 1, 0),
    run: (plane) => whileWriting(plane, () => resize(plane, 3)),
  },
];

/** Returns the master with the replica at `index`, from the oldest one. */
function memberAt(plane: ControlPlane, index: number): string {
  return must(mastersWith(plane.layout, 'store').at(index), `a replica at ${index}`);
}

async function resize(plane: ControlPlane, size: number): Promise<undefined> {
  while (mastersWith(plane.layout, 'store').length < size) await plane.addMaster(replica);
  while (mastersWith(plane.layout, 'store').length > size) await plane.removeMaster(memberAt(plane, -1));
}

/** Undoes the previous round, and makes the replica at `leaderIndex` the leader. */
async function arrange(plane: ControlPlane, size: number, leaderIndex = 1): Promise<void> {
  await resize(plane, size);
  await plane.moveStoreLeader(memberAt(plane, leaderIndex));
  // etcd refuses a change until its members have been connected for 5 s.
  await plane.sleep(6_000);
}

/** Writes from just before an operation until three seconds after it, which is enough for an election. */
async function whileWriting(
  plane: ControlPlane,
  operate: () => Promise<Findings | undefined>,
  master = (): string => home,
): Promise<Findings> {
  let isOver = false;
  const written = writesTo(plane, () => (isOver ? undefined : master()));
  await plane.sleep(550);
  const found = await operate()
    .finally(() => plane.sleep(3_000))
    .finally(() => (isOver = true));
  return { ...outageOf(await written), ...found };
}

/** Measures from the beginning of an operation until the master that it resolves with takes a write. */
async function untilServing(plane: ControlPlane, operate: () => Promise<string>): Promise<Findings> {
  const startMs = plane.nowMs();
  const master = await operate();
  await until(plane, `writes at ${master}`, async () => isSuccess(await send(plane, master, write, 2_000)));
  return { 'until that master serves, ms': plane.nowMs() - startMs };
}

async function restart(plane: ControlPlane, master: string, target = master): Promise<string> {
  await plane.inject({ type: 'restart', target });
  return master;
}

async function promote(plane: ControlPlane): Promise<Findings> {
  const learner = await plane.addMaster(stacked, { isLearner: true });
  await plane.sleep(8_000);
  const calls = { 'a write': write, 'a read': { method: 'GET', target: '/api/v1/namespaces/default' } } as const;
  const before = await Promise.all(
    Object.entries(calls).map(async ([row, call]) => [
      `${row} at the learner`,
      [kindOf(await send(plane, learner, call, 2_000))],
    ]),
  );
  const operate = () => untilServing(plane, () => plane.promoteMaster(learner).then(() => learner));
  return { ...(await whileWriting(plane, operate)), ...Object.fromEntries(before) };
}

function removal(name: string, index: number): Scenario {
  const run: Scenario['run'] = (plane) =>
    whileWriting(plane, () => plane.removeMaster(memberAt(plane, index)).then(() => undefined));
  return { name, layout: three, rounds, prepare: (plane) => arrange(plane, 3), run };
}

/** The API server that restarts has an open watch, as it always has from the kubelet of its master. */
function masterRestart(name: string, leaderIndex: number): Scenario {
  const run: Scenario['run'] = async (plane) => {
    const closeWatch = await openWatch(plane, 'master-1');
    return whileWriting(plane, () => untilServing(plane, () => restart(plane, 'master-1'))).finally(closeWatch);
  };
  return { name, layout: twoServers, rounds, prepare: (plane) => arrange(plane, 3, leaderIndex), run };
}

/** Each new master serves before an old one is removed, beginning with the leader. The client moves to the first. */
function replaceAll(plane: ControlPlane): Promise<Findings> {
  const old = mastersWith(plane.layout, 'store');
  let used = memberAt(plane, -1);
  const operate = async (): Promise<undefined> => {
    for (const master of old) {
      await untilServing(plane, () => plane.addMaster(stacked));
      if (old.includes(used)) used = memberAt(plane, -1);
      await plane.removeMaster(master);
      await plane.leaderOf('store');
    }
  };
  return whileWriting(plane, operate, () => used);
}
