/**
 * Compares the store, through the API of etcd, with a real etcd. They get the same loads in turns. `npm run bench --
 * etcd` has the logs on disk, and `etcd-memory` in memory. Both need Linux and the programs etcd and etcdctl.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { must } from '../src/base/assert.ts';
import { putRequest, rangeRequest, rangeResponse } from '../src/store/etcd/messages.ts';
import { Deadline, realTime } from '../src/waiting/deadline.ts';
import { waitUntil } from '../src/waiting/wait-until.ts';
import { events, handover, type Load, linearizableRead, put, serializableRead, transaction } from './etcd/loads.ts';
import { members, type Store, type Subject, subjects } from './etcd/stores.ts';
import { processorUsOf } from './h2load.ts';
import { needProgram } from './programs.ts';
import { spreadOf, turnsOf } from './rounds.ts';
import { type Figure, median } from './statistics.ts';

interface Sample {
  readonly subject: Subject['name'];
  readonly value: number;
  /** The CPU time of the servers for each operation. */
  readonly cpuMs?: number;
}

const rows: readonly (readonly [name: string, load: Load, clients: readonly number[]])[] = [
  ['puts', put, [1, 64]],
  ['transactions', transaction, [1, 64]],
  ['linearizable reads', linearizableRead, [1, 64]],
  ['serializable reads', serializableRead, [1, 64]],
  ['handovers of one lock over gRPC', handover, [1, 10, 100]],
  ['events to 100 watchers', events, [1, 64]],
];
/** The store compiles its code while it runs, so each load runs for a while before anything is measured. */
const warmUp = { clients: 32, forMs: 1_200 };
const rampMs = 100;
const measuredMs = 700;
const crowd = { contenders: 1_000, joinMsMax: 5_000, rampMs: 1_000, measuredMs: 2_000 };
const failover = { timing: { electionTimeoutMs: 100, heartbeatMs: 20 }, pauses: 3, retryMs: 10, restMs: 400 };
/** A new cluster has longer election timeouts for this time. */
const youthMs = 6_500;

export async function benchEtcd(isSynced: boolean): Promise<Figure[]> {
  needProgram('etcd');
  needProgram('etcdctl');
  return [...(await throughputs(isSynced)), await crowdHandovers(isSynced), await pausedLeader(isSynced)];
}

async function throughputs(isSynced: boolean): Promise<Figure[]> {
  return withStores({ isSynced }, async (stores) => {
    for (const { store } of stores)
      for (const load of [put, ...rows.map((row) => row[1])])
        await measure(store, load, warmUp.clients, 0, warmUp.forMs);
    const figures: Figure[] = [];
    for (const [name, load, counts] of rows) {
      for (const clients of counts) {
        const samples: Sample[] = [];
        for (const { subject, store } of turnsOf(stores))
          samples.push({ subject, ...(await measure(store, load, clients, rampMs, measuredMs)) });
        figures.push(figureOf(`${name}, clients: ${clients}`, '/s', samples));
      }
    }
    return figures;
  });
}

/** Each round has a new store, because the contenders never stop. Those of etcd use gRPC, and renew no leases. */
async function crowdHandovers(isSynced: boolean): Promise<Figure> {
  const samples: Sample[] = [];
  for (const { name: subject, start } of turnsOf(subjects())) {
    await using store = await start({ isSynced });
    const { count } = await (store.contend === null
      ? begin(store, handover, crowd.contenders)
      : store.contend(crowd.contenders).then((counted) => ({ count: counted })));
    await untilQueued(store);
    await delay(crowd.rampMs);
    samples.push({ subject, ...(await rateOf(store, count, crowd.measuredMs)) });
  }
  return figureOf(`handovers of one lock by the library, contenders: ${crowd.contenders}`, '/s', samples);
}

/** Waits until nearly all contenders are in the queue. A store that cannot take them is measured as it is. */
async function untilQueued(store: Store): Promise<void> {
  const connection = store.connect(0);
  const request = rangeRequest.encode({ key: 'lock/', rangeEnd: 'lock0', countOnly: true, serializable: true });
  const queued = (): Promise<number> =>
    connection.call('/etcdserverpb.KV/Range', request).then(
      (reply) => rangeResponse.decode(reply).count,
      () => 0,
    );
  const deadline = new Deadline(realTime, crowd.joinMsMax);
  await waitUntil(
    deadline,
    async () => (await queued()) >= 0.95 * crowd.contenders,
    () => 200,
  );
  connection.close();
}

/** Measures the time from the pause of the leader until another member acknowledges a put. */
function pausedLeader(isSynced: boolean): Promise<Figure> {
  return withStores({ isSynced, timing: failover.timing }, async (stores) => {
    await delay(youthMs);
    const samples: Sample[] = [];
    for (const { subject, store } of turnsOf(stores))
      for (let pause = 0; pause < failover.pauses; pause += 1)
        samples.push({ subject, value: await failoverMs(store) });
    return figureOf(
      `leader paused to next put, election timeout: ${failover.timing.electionTimeoutMs} ms`,
      'ms',
      samples,
    );
  });
}

async function failoverMs(store: Store): Promise<number> {
  const leader = await store.leader();
  const connection = store.connect(leader + 1);
  const send = (): Promise<unknown> => connection.call('/etcdserverpb.KV/Put', putRequest.encode({ key: 'failover' }));
  await send();
  await store.pause(leader);
  const startMs = performance.now();
  // A put that was forwarded to the paused leader may never be answered.
  let retrying: NodeJS.Timeout | undefined;
  await new Promise((resolve) => {
    retrying = setInterval(() => send().then(resolve, () => {}), failover.retryMs);
  });
  const tookMs = performance.now() - startMs;
  clearInterval(retrying);
  connection.close();
  await store.resume(leader);
  await delay(failover.restMs);
  return tookMs;
}

async function withStores<Result>(
  settings: Parameters<Subject['start']>[0],
  use: (stores: readonly { readonly subject: Subject['name']; readonly store: Store }[]) => Promise<Result>,
): Promise<Result> {
  const stores: { readonly subject: Subject['name']; readonly store: Store }[] = [];
  try {
    for (const { name, start } of subjects()) stores.push({ subject: name, store: await start(settings) });
    return await use(stores);
  } finally {
    for (const { store } of stores) await store[Symbol.asyncDispose]();
  }
}

/** Starts clients, the first of them at the leader. `end` resolves when they have stopped, and rejects if one failed. */
async function begin(store: Store, load: Load, clients: number): Promise<{ count(): number; end(): Promise<void> }> {
  const leader = await store.leader();
  const connections = Array.from({ length: members }, (_, index) => store.connect(leader + index));
  const run = { connectionOf: (client: number) => must(connections[client % members], 'a connection'), count: 0 };
  const operations = await Promise.all(Array.from({ length: clients }, (_, client) => load(run, client)));
  const ending = new AbortController();
  const ended = Promise.all(
    operations.map(async (operate) => {
      while (!ending.signal.aborted) await operate();
    }),
  );
  ended.catch(() => {});
  return {
    count: () => run.count,
    async end() {
      ending.abort();
      await ended;
      for (const connection of connections) connection.close();
    },
  };
}

async function measure(store: Store, load: Load, clients: number, afterMs: number, forMs: number): Promise<Rate> {
  const { count, end } = await begin(store, load, clients);
  await delay(afterMs);
  const rate = await rateOf(store, count, forMs);
  await end();
  return rate;
}

type Rate = Required<Omit<Sample, 'subject'>>;

async function rateOf(store: Store, count: () => number | Promise<number>, forMs: number): Promise<Rate> {
  const before = { count: await count(), atMs: performance.now(), cpuUs: processorUsOf(store) };
  await delay(forMs);
  const done = (await count()) - before.count;
  return {
    value: (1_000 * done) / (performance.now() - before.atMs),
    cpuMs: (processorUsOf(store) - before.cpuUs) / 1_000 / done,
  };
}

/** The value is the median of this release. The note has each subject, with its ratio to etcd. */
function figureOf(name: string, unit: string, samples: readonly Sample[]): Figure {
  const of = (subject: Subject['name']): readonly Sample[] => samples.filter((each) => each.subject === subject);
  const valuesOf = (subject: Subject['name']): number[] => of(subject).map(({ value }) => value);
  const notes = subjects().map(({ name: subject }) => {
    const value = median(valuesOf(subject));
    const cpuMs = of(subject).flatMap((sample) => (Number.isFinite(sample.cpuMs) ? [sample.cpuMs ?? 0] : []));
    return [
      `${subject}: ${Math.round(value).toLocaleString('en')}`,
      ...(subject === 'etcd' ? [] : [`ratio ${(value / median(valuesOf('etcd'))).toFixed(2)}`]),
      ...(cpuMs.length === 0 ? [] : [`CPU ${median(cpuMs).toPrecision(2)} ms`]),
      ...(value === 0 ? [] : [`spread ${spreadOf(valuesOf(subject))}`]),
    ].join(', ');
  });
  return { name, value: median(valuesOf('this')), unit, note: notes.join('; ') };
}
