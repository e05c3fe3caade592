/** Our cluster with the profile `kubernetes`: on threads and over HTTPS, or in simulation. */
import { defer, finalize, map, scan } from 'rxjs';
import { must } from '../../../src/base/assert.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { apiServerPath, gatewayPath } from '../../../src/cluster/topology/names.ts';
import { translateRequest } from '../../../src/control-plane/apiserver/requests/gateway/translate.ts';
import { Cluster } from '../../../src/index.ts';
import { type Answer, type Client, type ControlPlane, type Layout, until } from './control-plane.ts';
import { httpsClient } from './https-client.ts';

/** Without a seed, the cluster runs on threads. */
export async function startOwnCluster(layout: Layout, seed?: number): Promise<ControlPlane> {
  const { masters, quotaBytes, usesAllReplicas } = layout;
  const cluster = await Cluster.start({
    profile: 'kubernetes',
    nodes: 0,
    controllers: ['deployment-controller', 'replicaset-controller', 'serviceaccount-controller'],
    ...(usesAllReplicas ? { controlPlane: [{ count: masters, replicas: 'all' }] } : { masters }),
    ...(quotaBytes === undefined ? {} : { store: { quotaBytes } }),
    ...(seed === undefined ? {} : { simulated: { seed } }),
  });
  const portOf = (master: string) => must(cluster.access.ports[gatewayPath(master)], `the port of ${master}`);
  const client = seed === undefined ? httpsClient(portOf, cluster.access.token) : simulatedClient(cluster);
  const repairs: (() => Promise<unknown>)[] = [];
  const inject = (fault: Promise<void>, repair: () => Promise<unknown>): Promise<void> => {
    repairs.push(repair);
    return fault;
  };
  const stores = cluster.masters().map((master) => `${master}/store`);
  return {
    ...client,
    masters: cluster.masters(),
    leaderOf: (role) => until(client, role, async () => (await cluster.status()).leaders[role] ?? undefined),
    kill: (part) => inject(cluster.kill(part), () => cluster.restart(part)),
    pause: (part) => inject(cluster.pause(part), () => cluster.resume(part)),
    restartGracefully: (part) => cluster.restart(part, { graceful: true }),
    cutOff(master) {
      const others = stores.filter((store) => store !== `${master}/store`);
      return inject(cluster.partition([`${master}/store`], others), () => cluster.heal());
    },
    slowDisk: (master, byMs) =>
      new Promise((begun) => {
        const end = new AbortController();
        const plan = { steps: [{ slowDisk: master, by: `${byMs}ms`, for: '10m' }] };
        const run = cluster.faults.run(plan, { signal: end.signal, onFault: () => begun() });
        repairs.push(() => {
          end.abort();
          return run;
        });
      }),
    async repair() {
      for (const repair of repairs.splice(0)) await repair();
      await cluster.ready();
    },
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}

/** A simulated cluster has no sockets, so this client does the work of the gateway. */
function simulatedClient(cluster: Cluster): Client {
  const { actors, clock } = cluster.inspection;
  const certificate = { user: 'admin', groups: ['system:masters'] };
  const headers = { 'content-type': 'application/json' };
  return {
    nowMs: () => cluster.nowMs(),
    sleep: (durationMs) => cluster.sleep(durationMs),
    open$: (master, { method, target, body }) =>
      defer(() => {
        const to = apiServerPath(master);
        const sent = translateRequest({ method, target, headers, certificate, body: utf8(JSON.stringify(body) ?? '') });
        if (sent.type === 'refuse') throw new Error(`${method} ${target} is malformed`);
        if (sent.type === 'call') {
          return clock.drive(actors.ask(to, { type: 'call', request: sent.request }, 120_000)).then((outcome) => {
            if (outcome.type === 'failed') throw new Error(outcome.failure.code);
            return { code: outcome.reply.status, text: utf8Text(outcome.reply.bytes) };
          });
        }
        let stopTime = (): void => {};
        void clock.drive(new Promise<void>((resolve) => (stopTime = resolve)));
        return actors.stream(to, { type: 'open', request: sent.request }).pipe(
          map((item) => (item.type === 'head' ? { code: item.status } : { text: utf8Text(item.bytes) })),
          scan((before: Answer, piece) => ({ ...before, ...piece }), { code: 0, text: '' }),
          finalize(() => stopTime()),
        );
      }),
  };
}
