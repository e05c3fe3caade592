/** Puts a cluster into a bad condition, makes the calls of a table, and compares how and when each one ends. */
import { Cluster, type ClusterOptions } from '../../../../src/index.ts';

/** Longer than every timeout of a single attempt, so that a call has to pass it on. */
export const timeoutMs = 12_000;
export const conditions = ['noMajority', 'paused', 'slowDisk', 'stopped'] as const;
export type Condition = (typeof conditions)[number];

type Outcome =
  | { readonly type: 'resolves'; readonly withinMs: number }
  | { readonly type: 'fails'; readonly name: string; readonly atMs: number; readonly message: RegExp }
  | { readonly type: 'answers'; readonly status: number };

export const resolves = (withinMs = 1_500): Outcome => ({ type: 'resolves', withinMs });
export const fails = (name: string, atMs: number, message: RegExp): Outcome => ({ type: 'fails', name, atMs, message });
/** An API server ends the call before its deadline, with this status. */
export const replies = (status: number): Outcome => ({ type: 'answers', status });

type Given = Awaited<ReturnType<typeof prepare>> & Record<string, never>;

export interface Row extends Record<Condition, Outcome> {
  /** A call that declares `options` gets `timeoutMs`, and in another run an aborted signal. */
  readonly call: (given: Given, options: object) => Promise<unknown>;
  /** What the call does with an aborted signal. By default it has no such option, and must say so. */
  readonly aborted?: 'rejects' | 'resolves';
  readonly prepare?: (given: Given) => object | Promise<object>;
  /** The call gets a cluster of its own. */
  readonly changesCluster?: boolean;
  /** Such calls follow one another, after all others. */
  readonly inTurn?: boolean;
}

export function configMap(name: string, data = {}) {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data };
}

async function createObjects(cluster: Cluster): Promise<void> {
  const containers = [{ name: 'web', image: 'web' }];
  const labels = { app: 'web' };
  const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
  await cluster.apply([
    ...['kept', 'updated', 'deleted'].map((name) => configMap(name)),
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } },
    ...['kept', 'evicted'].map((name) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers } })),
    ...['scaled', 'web'].map((name) => ({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec })),
  ]);
}

export async function prepare(cluster: Cluster) {
  const { kubernetes } = cluster.inspection.options;
  if (kubernetes) await createObjects(cluster);
  const module = new URL('./silent-actor.ts', import.meta.url);
  return {
    cluster,
    module,
    actor: await cluster.spawn('silent', module),
    /** The target of faults. */
    member: cluster.member(kubernetes ? 'node-0' : 'master-2'),
    leader: await cluster.leader(),
    leases: [await cluster.store.grantLease(600), await cluster.store.grantLease(600)],
    locks: await Promise.all(['kept', 'released'].map((name) => cluster.acquireLock(name, { ttlSeconds: 600 }))),
  };
}

const causes: Record<Condition, (cluster: Cluster) => Promise<unknown>> = {
  async noMajority(cluster) {
    for (const master of cluster.masters().slice(1)) await cluster.kill(master);
    await cluster.sleep(1_000);
  },
  paused: (cluster) => Promise.all(cluster.masters().map((master) => cluster.pause(master))),
  slowDisk: (cluster) =>
    new Promise((onFault, reject) => {
      cluster.faults
        .run({ steps: [{ slowDisk: 'every master', by: '2500ms', for: '100s' }] }, { onFault })
        .catch(reject);
    }),
  stopped: (cluster) => cluster.stop(),
};

export interface Setting {
  readonly options: ClusterOptions;
  /** How much later than its deadline a call may end. */
  readonly toleranceMs: number;
  readonly given?: object;
}

/** Resolves with a line for each call that does not end as its row says. */
export async function violations(rows: Record<string, Row>, condition: Condition, setting: Setting): Promise<string[]> {
  const all = Object.entries(rows);
  const groups = [
    all.filter(([, row]) => !row.changesCluster),
    ...all.filter(([, row]) => row.changesCluster).map((each) => [each]),
  ];
  const found: string[] = [];
  for (const group of groups) {
    await using cluster = await start(setting);
    const given = await givenFor(cluster, group, setting);
    await causes[condition](cluster);
    const check = async ([name, row]: [string, Row]): Promise<void> => {
      const end = await endOf(cluster, () => row.call(given, { timeoutMs }));
      if (!meets(end, row[condition], setting.toleranceMs)) found.push(`${name}: ${textOf(end)}`);
    };
    await Promise.all(group.filter(([, row]) => !row.inTurn).map(check));
    for (const each of group.filter(([, row]) => row.inTurn)) await check(each);
  }
  return found;
}

/** The same for an aborted signal, before a call and while it waits for paused masters. */
export async function violationsOfSignals(rows: Record<string, Row>, setting: Setting): Promise<string[]> {
  const group = Object.entries(rows).filter(([, { call }]) => call.length === 2);
  await using cluster = await start(setting);
  const given = await givenFor(cluster, group, setting);
  await causes.paused(cluster);
  const found: string[] = [];
  for (const [name, { call, aborted }] of group)
    for (const atMs of aborted === undefined ? [0] : [0, 200]) {
      const ending = new AbortController();
      const abort = (): void => ending.abort(new RangeError('changed my mind'));
      if (atMs === 0) abort();
      else void cluster.sleep(atMs).then(abort);
      const end = await endOf(cluster, () => call(given, { signal: ending.signal }));
      const expected = { rejects: fails('RangeError', atMs, /changed my mind/), resolves: resolves(atMs + 50) }[
        aborted
      ];
      const isRight = expected ? meets(end, expected, 50) : /unknown option options.signal/.test(end.error?.message);
      if (!isRight) found.push(`${name}, aborted after ${atMs} ms: ${textOf(end)}`);
    }
  return found;
}

export function start({ options }: Pick<Setting, 'options'>): Promise<Cluster> {
  return Cluster.start({ masters: 3, nodes: 1, controllers: [], scheduler: false, ...options });
}

async function givenFor(cluster: Cluster, group: [string, Row][], setting: Setting): Promise<Given> {
  const given = { ...(await prepare(cluster)), ...setting.given };
  for (const [, row] of group) Object.assign(given, await row.prepare?.(given));
  return given;
}

interface End {
  readonly tookMs: number;
  readonly error: Error | null;
}

async function endOf(cluster: Cluster, call: () => Promise<unknown>): Promise<End> {
  const startMs = cluster.nowMs();
  const error = await call().then(
    () => null,
    (thrown: Error) => thrown,
  );
  return { tookMs: cluster.nowMs() - startMs, error };
}

/** An API call does not begin a last attempt if less than its pause of 20 ms is left. */
const earlyMs = 25;

function meets({ tookMs, error }: End, expected: Outcome, toleranceMs: number): boolean {
  if (expected.type === 'resolves') return error === null && tookMs <= expected.withinMs + toleranceMs;
  if (expected.type === 'answers') return error?.status?.code === expected.status && tookMs < timeoutMs;
  const isInTime = tookMs >= expected.atMs - earlyMs && tookMs <= expected.atMs + toleranceMs;
  return isInTime && error?.name === expected.name && expected.message.test(error.message);
}

function textOf({ tookMs, error }: End): string {
  return `${error === null ? 'resolved' : `${error.name} "${error.message}"`} after ${Math.round(tookMs)} ms`;
}
