/**
 * The faults, and what is measured for each. The same code runs with the real programs, on threads and in simulation.
 */
import { must } from '../../../../src/base/assert.ts';
import { allParts, type Call, type ControlPlane, type Layout, mastersWith, until } from './control-plane.ts';
import {
  answerTo,
  configMaps,
  controllersAct,
  errorsOf,
  type Findings,
  isSuccess,
  kindOf,
  medianMs,
  openWatch,
  outageOf,
  schedulerActs,
  send,
  write,
  writes,
} from './probe.ts';

export interface Scenario {
  readonly name: string;
  /** Only a drawn scenario has one. */
  readonly seed?: number;
  readonly layout: Layout;
  /** More for scenarios with random times. */
  readonly rounds: number;
  /** The fault cannot be repaired, so each round needs a control plane of its own. */
  readonly isFinal?: true;
  readonly prepare?: (plane: ControlPlane) => Promise<void>;
  readonly run: (plane: ControlPlane) => Promise<Findings>;
}

const layout: Layout = { masters: [allParts, allParts, allParts] };

export const scenarios: readonly Scenario[] = [
  leaderFault('the leader of the store is killed', (plane, leader) =>
    plane.inject({ type: 'kill', target: `${leader}/store` }),
  ),
  leaderFault('the leader of the store is paused', (plane, leader) =>
    plane.inject({ type: 'pause', target: `${leader}/store` }),
  ),
  leaderFault('the leader of the store is cut off', cutOff),
  leaderFault('the leader of the store restarts gracefully', (plane, leader) =>
    plane.inject({ type: 'restart', target: `${leader}/store` }),
  ),
  leaderFault('each disk write of the leader takes 3 s longer', (plane, leader) =>
    plane.inject({ type: 'slowDisk', target: leader, byMs: 3_000 }),
  ),
  { name: 'the disk of the leader takes 100 ms more', layout, rounds: 3, run: slowWrites },
  roleFault('the active controllers and scheduler are killed', 'kill'),
  roleFault('the active controllers and scheduler are paused', 'pause'),
  roleFault('the active controllers and scheduler restart gracefully', 'restart'),
  { name: 'the API server of the active controllers is killed', layout, rounds: 5, run: lostApiServer },
  lostStore('a client calls the leader, which is isolated', cutOff),
  lostStore('a client calls the leader, whose replica is killed', (plane, leader) =>
    plane.inject({ type: 'kill', target: `${leader}/store` }),
  ),
  { name: 'a write right after the majority is lost', layout, rounds: 3, run: writeAtOnce },
  lostStore('two of three replicas are killed', killOthers),
  {
    name: 'API servers use all replicas, and a follower is paused',
    layout: { ...layout, usesAllReplicas: true },
    rounds: 3,
    run: pausedFollower,
  },
  {
    name: 'a quota of 8 MB, and updates of 200 kB',
    layout: { masters: [allParts], quotaBytes: 8e6 },
    isFinal: true,
    rounds: 3,
    run: fillStore,
  },
];

/** Ends all faults, and resolves when each API server serves writes and watches. */
export async function recover(plane: ControlPlane): Promise<void> {
  await plane.repair();
  for (const master of mastersWith(plane.layout, 'api')) {
    await until(plane, `writes at ${master}`, async () => isSuccess(await send(plane, master, write)));
    await until(plane, `watches at ${master}`, async () => isSuccess(await send(plane, master, shortWatch)));
  }
}

/** Repairs the control plane and runs a scenario once. */
export async function runRound(plane: ControlPlane, { prepare, run }: Scenario, round: number): Promise<Findings> {
  await recover(plane);
  await prepare?.(plane);
  // The faults of the rounds are spread over the period in which leases are renewed.
  await plane.sleep((round * 1_237) % 2_000);
  return run(plane);
}

const get = (target: string): Call => ({ method: 'GET', target });
const shortWatch = get(`${configMaps}?watch=true&resourceVersion=0&timeoutSeconds=1&labelSelector=none`);

type Fault = (plane: ControlPlane, leader: string) => Promise<unknown>;

function besides(plane: ControlPlane, master: string): string {
  const masters = mastersWith(plane.layout, 'api');
  return must(masters[(masters.indexOf(master) + 1) % masters.length], 'another master');
}

async function all(...parts: readonly Promise<Findings>[]): Promise<Findings> {
  return Object.assign({}, ...(await Promise.all(parts)));
}

/** A client of another master writes while the leader of the store has a fault. */
function leaderFault(name: string, fault: Fault): Scenario {
  const run: Scenario['run'] = async (plane) => {
    const leader = await plane.leaderOf('store');
    const closeWatch = await openWatch(plane, besides(plane, leader));
    const written = writes(plane, besides(plane, leader), 5_000);
    await plane.sleep(550);
    await fault(plane, leader);
    return { ...outageOf(await written), ...closeWatch() };
  };
  return { name, layout, rounds: 9, run };
}

async function slowWrites(plane: ControlPlane): Promise<Findings> {
  const leader = await plane.leaderOf('store');
  await plane.inject({ type: 'slowDisk', target: leader, byMs: 100 });
  const responses = [];
  while (responses.length < 20) {
    responses.push(await send(plane, besides(plane, leader), write));
    await plane.sleep(100);
  }
  return { 'time of a write, ms': medianMs(responses), errors: errorsOf(responses) };
}

function roleFault(name: string, type: 'kill' | 'pause' | 'restart'): Scenario {
  const run: Scenario['run'] = async (plane) => {
    const parts = [
      `${await plane.leaderOf('controllers')}/controllers`,
      `${await plane.leaderOf('scheduler')}/scheduler`,
    ];
    await Promise.all(parts.map((target) => plane.inject({ type, target })));
    return all(controllersAct(plane, 'master-0'), schedulerActs(plane, 'master-0'));
  };
  return { name, layout, rounds: 7, run };
}

async function lostApiServer(plane: ControlPlane): Promise<Findings> {
  const master = await plane.leaderOf('controllers');
  const closeWatch = await openWatch(plane, master);
  await plane.inject({ type: 'kill', target: `${master}/api` });
  const found = await all(answerTo(plane, master, 'a write', write), controllersAct(plane, besides(plane, master)));
  return { ...found, ...closeWatch() };
}

function otherReplicas(plane: ControlPlane, master: string): readonly string[] {
  return mastersWith(plane.layout, 'store').flatMap((each) => (each === master ? [] : [`${each}/store`]));
}

function cutOff(plane: ControlPlane, leader: string): Promise<unknown> {
  return plane.inject({ type: 'cut', target: `${leader}/store`, peers: otherReplicas(plane, leader) });
}

function killOthers(plane: ControlPlane, leader: string): Promise<unknown> {
  return Promise.all(otherReplicas(plane, leader).map((target) => plane.inject({ type: 'kill', target })));
}

async function writeAtOnce(plane: ControlPlane): Promise<Findings> {
  const leader = await plane.leaderOf('store');
  await killOthers(plane, leader);
  return answerTo(plane, leader, 'a write', write);
}

/** A client uses an API server that has been without a majority of the store for ten seconds. */
function lostStore(name: string, fault: Fault): Scenario {
  const run: Scenario['run'] = async (plane) => {
    const leader = await plane.leaderOf('store');
    const closeWatch = await openWatch(plane, leader);
    await fault(plane, leader);
    await plane.sleep(10_000);
    const found = await all(
      answerTo(plane, leader, 'a write', write),
      answerTo(plane, leader, 'a read', get('/api/v1/namespaces/default')),
      health(plane, leader),
      cache(plane, leader, ''),
      plane.sleep(35_000).then(() => cache(plane, leader, ' after 45 s')),
    );
    return { ...found, ...closeWatch() };
  };
  return { name, layout, rounds: 3, run };
}

/** One after the other, because kube-apiserver answers a quick second check with the result of an earlier one. */
async function health(plane: ControlPlane, master: string): Promise<Findings> {
  const found = {};
  for (const path of ['/readyz', '/healthz', '/livez'])
    Object.assign(found, await answerTo(plane, master, path, get(path)));
  return found;
}

async function cache(plane: ControlPlane, master: string, when: string): Promise<Findings> {
  const list = await send(plane, master, get('/api/v1/namespaces?resourceVersion=0'));
  const watch = await send(plane, master, shortWatch);
  return { [`a list from the cache${when}`]: [kindOf(list)], [`a new watch${when}`]: [kindOf(watch)] };
}

async function pausedFollower(plane: ControlPlane): Promise<Findings> {
  const leader = await plane.leaderOf('store');
  // The keepalive of a connection counts from its last use.
  await writes(plane, leader, 1_000);
  await plane.inject({ type: 'pause', target: `${besides(plane, leader)}/store` });
  const early = writes(plane, leader, 3_000);
  await plane.sleep(45_000);
  return { ...outageOf(await early), 'errors after 45 s': errorsOf(await writes(plane, leader, 1_000)) };
}

async function fillStore(plane: ControlPlane): Promise<Findings> {
  const master = 'master-0';
  const metadata = { name: 'large' };
  let response = await send(plane, master, { ...write, body: { metadata } });
  let updates = 0;
  const update = () => {
    const body = { metadata, data: { text: String(updates).padEnd(200_000, 'x') } };
    return send(plane, master, { method: 'PUT', target: `${configMaps}/large`, body });
  };
  for (; isSuccess(response) && updates < 200; updates += 1) {
    await plane.sleep(100);
    response = await update();
  }
  await plane.sleep(25_000);
  const lease = { ...write, target: '/apis/coordination.k8s.io/v1/namespaces/default/leases' };
  return {
    'updates until it is full': updates,
    errors: [kindOf(response)],
    'an update 25 s later': [kindOf(await update())],
    'a new Lease': [kindOf(await send(plane, master, lease))],
    'a deletion': [kindOf(await send(plane, master, { method: 'DELETE', target: `${configMaps}/large` }))],
  };
}
