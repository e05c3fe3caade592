/** Our cluster with the profile `kubernetes`: on threads and over HTTPS, or in simulation. */
import { defer, finalize, map, mergeMap, scan } from 'rxjs';
import { must } from '../../../../src/base/assert.ts';
import { utf8, utf8Text } from '../../../../src/base/bytes.ts';
import { apiServerPath, balancerPath, gatewayPath } from '../../../../src/cluster/topology/names.ts';
import { translateRequest } from '../../../../src/control-plane/apiserver/requests/gateway/translate.ts';
import { Cluster, type FaultStep } from '../../../../src/index.ts';
import { handOver } from '../../../../src/lab/common/hand-over.ts';
import {
  type Answer,
  type Client,
  type ControlPlane,
  type Fault,
  type Layout,
  mastersWith,
  type Part,
  slowness,
  until,
  withMaster,
} from './control-plane.ts';
import { httpsClient } from './https-client.ts';

export const profiles = ['kubernetes', 'fast'] as const;
export type Profile = (typeof profiles)[number];

/** Without a seed, the cluster runs on threads. */
export async function startOwnCluster(
  layout: Layout,
  seed?: number,
  profile: Profile = 'kubernetes',
): Promise<ControlPlane> {
  const { masters, quotaBytes, usesAllReplicas, hasBalancer } = layout;
  const hasControllers = mastersWith(layout, 'controllers').length > 0;
  const cluster = await Cluster.start({
    profile,
    // The real programs have no kubelet. Where they ran with controllers, the CPUs were busy and the starts slow.
    ...(profile === 'kubernetes' && { timing: { restartBackoffMs: 0, ...(hasControllers && { startupMs: 7_000 }) } }),
    nodes: 0,
    ...(hasControllers
      ? { controllers: ['deployment-controller', 'replicaset-controller', 'serviceaccount-controller'] }
      : { controllers: [], scheduler: false }),
    controlPlane: masters.map((parts) => ({
      parts: parts.map(ownPart),
      ...(usesAllReplicas ? { replicas: 'all' } : {}),
    })),
    ...(hasBalancer ? { loadBalancer: {} } : {}),
    ...(quotaBytes === undefined ? {} : { store: { quotaBytes } }),
    ...(seed === undefined ? {} : { simulated: { seed } }),
  });
  const portOf = (to: string) =>
    must(cluster.access.ports[to === 'balancer' ? to : gatewayPath(to)], `the port of ${to}`);
  const client = seed === undefined ? httpsClient(portOf, cluster.access.token) : simulatedClient(cluster);
  const repairs: (() => Promise<void>)[] = [];
  let current = layout;
  return {
    ...client,
    get layout() {
      return current;
    },
    async addMaster(parts, { isLearner = false } = {}) {
      const { name } = await cluster.addMaster({ parts: parts.map(ownPart), learner: isLearner });
      current = withMaster(current, name, parts);
      return name;
    },
    promoteMaster: (master) => cluster.promoteMaster(master),
    async removeMaster(master) {
      await cluster.removeMaster(master);
      current = withMaster(current, master, []);
    },
    leaderOf: (role) => until(client, role, async () => (await cluster.status()).leaders[role] ?? undefined),
    moveStoreLeader: async (to) => void (await until(client, `${to} to lead the store`, () => handOver(cluster, to))),
    async inject(fault) {
      const end = await inject(cluster, fault);
      repairs.push(end);
      return end;
    },
    async repair() {
      for (const repair of repairs.splice(0)) await repair();
      await cluster.ready();
    },
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}

function ownPart(part: Part) {
  return part === 'api' ? 'apiserver' : part;
}

/** Each fault is a plan of its own, so that it can end while another one lasts. */
async function inject(cluster: Cluster, fault: Fault): Promise<() => Promise<void>> {
  if (fault.type === 'restart') {
    await cluster.restart(fault.target, { graceful: true });
    return async () => {};
  }
  const end = new AbortController();
  let onFault = (): void => {};
  const begun = new Promise<void>((resolve) => (onFault = resolve));
  const run = cluster.faults.run({ steps: [stepOf(fault)] }, { signal: end.signal, onFault }).then(({ faults }) => {
    const problem = faults[0]?.prevented ?? faults[0]?.healError;
    if (problem) throw new Error(`${fault.type} ${fault.target}: ${problem}`);
  });
  await Promise.race([begun, run]);
  return () => {
    end.abort();
    return run;
  };
}

function stepOf(fault: Fault): FaultStep {
  const { target } = fault;
  const lasting = { for: '10m' };
  if (fault.type === 'cut') return { partition: [target, fault.peers], ...lasting };
  if (fault.type === 'delay') return { delay: target, to: fault.peers, by: `${fault.byMs}ms`, ...lasting };
  if (fault.type === 'slowDisk') return { slowDisk: target, by: `${fault.byMs}ms`, ...lasting };
  if (fault.type === 'slow') return { slow: target, run: `${slowness.runMs}ms`, of: `${slowness.ofMs}ms`, ...lasting };
  return fault.type === 'kill' ? { kill: target, ...lasting } : { pause: target, ...lasting };
}

/** A simulated cluster has no sockets, so this client does the work of the gateway. */
function simulatedClient(cluster: Cluster): Client {
  const { actors, clock } = cluster.inspection;
  const certificate = { user: 'admin', groups: ['system:masters'] };
  const headers = { 'content-type': 'application/json' };
  const route = async (address: string): Promise<string> => {
    if (address !== 'balancer') return address;
    const outcome = await clock.drive(actors.ask(balancerPath, { type: 'route', request: null }, 1_000));
    if (outcome.type === 'failed' || outcome.reply.master === null) throw new Error('no API server is up');
    return outcome.reply.master;
  };
  return {
    nowMs: () => cluster.nowMs(),
    sleep: (durationMs) => cluster.sleep(durationMs),
    open$: (address, { method, target, body }) =>
      defer(() => route(address)).pipe(
        mergeMap((master) => {
          const to = apiServerPath(master);
          const sent = translateRequest({
            method,
            target,
            headers,
            certificate,
            body: utf8(JSON.stringify(body) ?? ''),
          });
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
      ),
  };
}
