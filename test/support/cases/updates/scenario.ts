/**
 * Goal: `update` loses no change, applies none twice, respects its fence, and reports what it did. Method: programs and
 * actors increment a few keys, with and without fences, while the keys are deleted and a generated plan injects faults.
 * Each put in the store's history must then belong to exactly one call, whose change saw the state just before it.
 */
import { isDeepStrictEqual } from 'node:util';
import { Random } from '../../../../src/base/random.ts';
import { type Cluster, type FaultStep, type StoreEvent, textOf } from '../../../../src/index.ts';
import { type Call, increment, type Update, ways } from './client.ts';

const keys = ['counter/a', 'counter/b'];
const actors = ['ann', 'bob'];
const clientModule = new URL('client.ts', import.meta.url);

export interface Run {
  readonly seed: number;
  readonly faults: number;
  /** The longest fault. Fenced updates time out after 5 s, and the others after 300 ms. */
  readonly longestMs: number;
  readonly way?: keyof typeof ways;
}

function drawFaults(random: Random, { faults, longestMs }: Run): FaultStep[] {
  return Array.from({ length: faults }, (_, index) => {
    const lasting = { at: 100 + index * 500, for: random.pick([500, 1_500, longestMs]) };
    const client = random.pick(['program', 'actor ann', 'actor bob']);
    const kinds = [
      { delay: client, to: 'every master', oneWay: true, by: lasting.for, ...lasting, for: 200 },
      { drop: 'every master', to: `actor ${random.pick(actors)}`, oneWay: true, chance: 1, ...lasting },
      { pause: client, ...lasting },
      { [random.pick(['kill', 'pause', 'isolate'])]: 'leader', ...lasting, for: 500 },
    ];
    // Each kind is in each run.
    return kinds[index % kinds.length] as FaultStep;
  });
}

export async function runUpdates(cluster: Cluster, run: Run) {
  const { seed, way = 'update', longestMs } = run;
  const random = new Random(seed, 'updates');
  const untilEnd = recordHistory(cluster);
  for (const name of actors) await cluster.spawn(name, clientModule, { args: way });

  const calls: Call[] = [];
  const over = new AbortController();
  const loop = async (pauseMs: number, call: (key: string) => Promise<unknown>): Promise<void> => {
    while (!over.signal.aborted) {
      const done = await call(random.pick(keys));
      if (done) calls.push(done as Call);
      await cluster.sleep(random.integer(1, pauseMs));
    }
  };
  const underLock = async (key: string): Promise<Call | null> => {
    const lock = await cluster.tryLock('counters', { ttlSeconds: 1 });
    if (lock === null) return null;
    return increment(lock.update, key, lock.fence).finally(() => lock.release());
  };
  const remove = (key: string) => cluster.store.delete(key, { timeoutMs: 300 }).catch(() => null);
  const clients = Promise.all([
    ...[1, 2].map(() => loop(40, (key) => increment(ways[way](cluster.store), key))),
    loop(100, underLock),
    loop(300, (key) => remove(key).then(() => null)),
    ...actors.flatMap((name) =>
      ['plain', 'fenced'].map((type) => loop(40, (key) => cluster.actor(name).ask(type, key, { timeoutMs: 60_000 }))),
    ),
  ]);
  const faults = cluster.faults.run({ seed, steps: drawFaults(random, run) }).finally(() => over.abort());
  await Promise.all([clients, faults]);

  // Late writes arrive within this time.
  await cluster.sleep(longestMs);
  return { calls, ...judge(calls, await untilEnd(), way === 'update') };
}

/** Causes each outcome of an update once, with one call at a time. Only for simulated clusters. */
export async function runEachOutcome(cluster: Cluster, way: keyof typeof ways = 'update') {
  const [key] = keys;
  const untilEnd = recordHistory(cluster);
  const update = ways[way](cluster.store);
  const ann = await cluster.spawn('ann', clientModule, { args: way });
  const byAnn = (type: string): Promise<Call> => ann.ask(type, key, { timeoutMs: 60_000 });
  const withoutReplies = async (type: string, forMs: number): Promise<Call> => {
    const step = { when: `actor ann sends put ${key}`, drop: 'every master', to: 'actor ann', oneWay: true, chance: 1 };
    const fault = cluster.faults.run({ steps: [{ ...step, for: forMs } as FaultStep] });
    // Meanwhile the plan begins, and ann becomes the leader.
    await cluster.sleep(500);
    return (await Promise.all([byAnn(type), fault]))[0];
  };
  const first = await increment(update, key);
  let rival: Call | undefined;
  // The rival writes between the first read and the write.
  const afterRival: Update = (each, change) =>
    update(each, async (found) => {
      rival ??= await byAnn('plain');
      return change(found);
    });
  const overtaken = await increment(afterRival, key);
  const unanswered = await withoutReplies('plain', 310);
  // This one takes over while ann is cut off.
  await cluster.spawn('bob', clientModule, { args: way });
  const fenced = await withoutReplies('fenced', 6_000);
  const deposed = await byAnn('fenced');
  const judged = judge(
    [first, rival as Call, overtaken, unanswered, fenced, deposed],
    await untilEnd(),
    way === 'update',
  );
  return { first, overtaken, unanswered, fenced, deposed, ...judged };
}

/** Returns a function that resolves with all events of the store up to its call. */
function recordHistory(cluster: Cluster): () => Promise<readonly StoreEvent[]> {
  const history: StoreEvent[] = [];
  const watch = cluster.store.watch('', 1).subscribe((event) => history.push(event));
  return async () => {
    await cluster.ready();
    await cluster.store.put('end', '', { timeoutMs: 60_000 });
    while (!history.some(({ keyValue }) => keyValue.key === 'end')) await cluster.sleep(10);
    watch.unsubscribe();
    return history;
  };
}

function judge(calls: readonly Call[], history: readonly StoreEvent[], knowsWritten: boolean) {
  const violations: string[] = [];
  const unexplained = new Set(calls.filter(({ outcome }) => outcome !== 'refused'));
  const state = new Map<string, StoreEvent['keyValue']>();
  let unacknowledged = 0;
  for (const { type, keyValue } of history) {
    const { key, modRevision } = keyValue;
    if (type === 'put' && keys.includes(key)) {
      const attempt = { basedOn: state.get(key)?.modRevision ?? 0, value: textOf(keyValue) };
      const fits = ({ attempts, fence, ...call }: Call): boolean =>
        call.key === key &&
        isDeepStrictEqual(attempts.at(-1), attempt) &&
        (fence === null || state.get(fence.key)?.createRevision === fence.createRevision);
      // A fenced call fits fewer puts, so it is taken first.
      const open = [...unexplained].filter(({ outcome }) => outcome === 'indeterminate');
      const call =
        [...unexplained].find(({ written }) => written?.modRevision === modRevision) ??
        open.find((each) => each.fence !== null && fits(each)) ??
        open.find(fits);
      if (call === undefined || !fits(call)) violations.push(`no call explains ${key} at revision ${modRevision}`);
      if (knowsWritten && call?.written && !isDeepStrictEqual(readable(call.written), readable(keyValue)))
        violations.push(`the result of the update at revision ${modRevision} is not what was written`);
      if (call?.outcome === 'indeterminate') unacknowledged += 1;
      unexplained.delete(call);
    }
    if (type === 'put') state.set(key, keyValue);
    else state.delete(key);
  }
  for (const { written } of unexplained) if (written) violations.push(`revision ${written.modRevision} has no put`);
  return { violations, unacknowledged };
}

function readable(keyValue: StoreEvent['keyValue']): object {
  return { ...keyValue, value: textOf(keyValue) };
}
