/**
 * Every fault has an effect on the program in a pod, or says that it has none. The judge is what the program observes on
 * each path into the cluster. The pod `client` runs on node-1, and its peer, a `worker` pod, on node-0.
 */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { Cluster, type ClusterOptions, type FaultStep } from '../../../src/index.ts';

export const prober = new URL('../fixtures/path-prober.mjs', import.meta.url);

type Runtime = 'worker' | 'process' | 'containers';

const toPeer = ['pod', 'openPod', 'service', 'udp'];
const toApi = ['api', 'openApi'];
const paths = [...toApi, ...toPeer, 'dns'];
const delayMs = 150;
/** A path that is cut has this long to answer all the same. */
const silenceMs = 500;
const patienceMs = 60_000;
const masters = ['master-0', 'master-1', 'master-2'];

/** Each fault, with the paths that it cuts. */
const cuts: readonly (readonly [object, readonly string[]])[] = [
  [{ isolate: 'node-1' }, paths],
  [{ isolate: 'node-1', oneWay: true }, paths],
  [{ isolate: 'pod/client' }, paths],
  [{ isolate: 'random pod with app=peer' }, toPeer],
  [{ partition: ['node-0', 'node-1'], oneWay: true }, toPeer],
  [{ partition: ['node-1', masters] }, toApi],
  [{ drop: 'node-1', to: 'machine/dns', chance: 1 }, ['dns']],
];

/** Defines the tests of a runtime. `containerOf` returns what runs the prober, for the spec of the pod and its container. */
export function testPodFaults(
  runtime: Runtime,
  containerOf: (cluster: Cluster) => Promise<{ container: object; spec?: object }>,
  options: ClusterOptions = {},
): void {
  let cluster: Cluster;
  const addresses = { client: '', peer: '', service: '' };
  const reachesNetwork = runtime !== 'process';

  async function startPod(name: string, nodeName: string, runtimeClassName: Runtime, container: object, spec = {}) {
    const env = [{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }];
    const containers = [{ name, env, readinessProbe: { tcpSocket: { port: 8000 }, periodSeconds: 1 }, ...container }];
    const metadata = { name, labels: { app: name } };
    await cluster.api.create({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata,
      spec: { nodeName, runtimeClassName, containers, ...spec },
    });
    return (await cluster.waitFor(`pod/${name}`, 'Ready', { timeoutMs: patienceMs })).status.podIP;
  }

  beforeAll(async () => {
    // The pods stay where they are, and so do the endpoints of the Service.
    const timing = { nodeGraceMs: 600_000 };
    cluster = await Cluster.start({ masters: 3, nodes: 2, runtime: 'worker', timing, ...options });
    const spec = { selector: { app: 'peer' }, publishNotReadyAddresses: true, ports: [{ port: 8080 }] };
    const service = await cluster.api.create({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'peer' }, spec });
    const client = await containerOf(cluster);
    addresses.service = service.spec.clusterIP;
    [addresses.peer, addresses.client] = await Promise.all([
      startPod('peer', 'node-0', 'worker', { image: prober.href }),
      startPod('client', 'node-1', runtime, client.container, client.spec),
    ]);
  });
  beforeEach(() => expectHealthy());
  afterAll(() => cluster.stop());

  async function ask(query: object, timeoutMs = 2 * patienceMs) {
    const url = `http://${addresses.client}:8000/?${new URLSearchParams(query)}`;
    return (await fetch(url, { signal: AbortSignal.timeout(timeoutMs) })).json();
  }

  const observe = (silentAfterMs: number) => ask({ ...addresses, silenceMs: silentAfterMs });
  const all = (names: readonly string[], value: unknown) => Object.fromEntries(names.map((name) => [name, value]));
  const answers = expect.any(Number);

  /** The connections that were open before a fault are among the paths, so they have survived it. */
  const expectHealthy = () => expect.poll(() => observe(2_000), { timeout: patienceMs }).toEqual(all(paths, answers));

  /** Runs `during` as soon as the fault has begun, and resolves with its report. */
  async function withFault(step: object, during: () => Promise<unknown>) {
    const over = new AbortController();
    let began = (): void => {};
    const begun = new Promise<void>((resolve) => (began = resolve));
    const steps = [{ for: '1h', ...step } as FaultStep];
    const plan = cluster.faults.run({ steps }, { signal: over.signal, onFault: () => began() });
    await begun;
    await during().finally(() => over.abort());
    return (await plan).faults[0];
  }

  async function expectMiss(step: object): Promise<void> {
    const { missed, prevented } = await withFault(step, async () => {});
    const namesClient = JSON.stringify(step).includes('pod/client');
    expect(namesClient ? prevented : missed).toMatch(/misses .*pod\/client.*, because .*: (use|remove) /);
  }

  test.for(cuts)('%j cuts its paths silently, and no others', async ([step, cut]) => {
    if (!reachesNetwork) return expectMiss(step);
    const others = paths.filter((path) => !cut.includes(path));
    const report = await withFault(step, async () => {
      expect(await observe(silenceMs)).toMatchObject(all(cut, 'silent'));
      if (others.length > 0) await expect.poll(() => observe(silenceMs)).toMatchObject(all(others, answers));
    });
    expect(report).toMatchObject({ prevented: null });
    expect(report).not.toHaveProperty('missed');
    return expectHealthy();
  });

  test('a pod that is cut off from some masters loses their connections, and reaches the other one', async () => {
    const stalled = [];
    for (const spared of masters) {
      const step = { partition: ['node-1', masters.filter((name) => name !== spared)] };
      if (!reachesNetwork) return expectMiss(step);
      await withFault(step, async () => {
        await expect.poll(() => observe(2_000)).toMatchObject({ api: answers });
        stalled.push((await observe(2_000)).openApi === 'silent');
      });
    }
    // The open connection leads to one of them.
    expect(stalled.toSorted()).toEqual([false, true, true]);
    return expectHealthy();
  });

  test.for(['node-1', 'pod/client'])('a delay of %s makes each round trip late', async (delay) => {
    const step = { delay, by: delayMs };
    if (runtime !== 'worker') return expectMiss(step);
    await withFault(step, async () => {
      const early = Object.entries(await observe(patienceMs)).filter(([, tookMs]) => !(tookMs >= 2 * delayMs - 5));
      expect(early).toEqual([]);
    });
    return expectHealthy();
  });

  test('a lossy link loses datagrams, but no connection', async () => {
    const step = { drop: 'node-1', to: 'node-0', chance: 0.3 };
    if (!reachesNetwork) return expectMiss(step);
    await withFault(step, async () => {
      await expect.poll(() => observe(silenceMs), { timeout: patienceMs }).toMatchObject({ udp: 'silent' });
      await expect.poll(() => observe(silenceMs), { timeout: patienceMs }).toMatchObject({ udp: answers });
    });
    return expectHealthy();
  });

  test.for([
    { slow: 'node-1', run: '50ms', of: '100ms' },
    { duplicate: 'node-1', chance: 1 },
    { reorder: 'node-1', chance: 1 },
    ...(options.nodesPerThread === 1 ? [{ skewClock: 'node-1', by: '1s' }] : []),
  ])('%j says that it misses the pod', expectMiss);

  test.for(['node-1', 'pod/client', 'cluster'])(
    'a pause of %s freezes the program, which then goes on',
    async (pause) => {
      const before = await ask({});
      const report = await withFault({ pause }, () => expect(ask({}, silenceMs)).rejects.toThrow('timeout'));
      expect(report).toMatchObject({ prevented: null });
      expect(report).not.toHaveProperty('missed');
      expect((await ask({})).ticks).toBeGreaterThanOrEqual(before.ticks);
      await expectHealthy();
    },
  );

  test('a partition that begins during a pause is in force when the program resumes', async () => {
    if (!reachesNetwork) return expect(cluster.isolate('pod/client')).rejects.toThrow('use the runtime worker');
    await cluster.pause('node-1');
    await cluster.isolate('node-1');
    await cluster.resume('node-1');
    expect(await observe(silenceMs)).toEqual(all(paths, 'silent'));
    await cluster.heal();
    return expectHealthy();
  });

  test('a kill ends the container with 137, even in a pause, and the same pod restarts it', async () => {
    const { metadata } = await cluster.api.get('pod/client');
    await cluster.pause('pod/client');
    await cluster.kill('random pod with app=client');
    await cluster.resume('pod/client');
    const hasRestarted = ({ status }) =>
      status.containerStatuses[0].restartCount === 1 && status.containerStatuses[0].ready;
    const pod = await cluster.waitFor('pod/client', hasRestarted, { timeoutMs: patienceMs });
    expect(pod.metadata.uid).toBe(metadata.uid);
    expect(pod.status.containerStatuses[0].lastState.terminated.exitCode).toBe(137);
    await expectHealthy();
  });
}
