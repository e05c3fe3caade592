/** Runs scenarios with the real kube-controller-manager and with Threemaster's controllers, and compares the states. */

import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { writeKubeconfig } from '../access.ts';
import { Comparison } from '../comparison.ts';
import { isBranch, patchTypes, type Request, type Tree } from '../request.ts';
import { Session } from '../session.ts';
import { comparableEvents } from './events.ts';
import { podUpdates } from './kubelet.ts';
import { withoutListed } from './listed.ts';
import type { Place, Scenario, Step } from './scenario.ts';
import { comparableState } from './state.ts';
import { nodes } from './workloads.ts';

const controllers = [
  'daemonset',
  'deployment',
  'disruption',
  'endpoints',
  'endpointslice',
  'endpointslice-mirroring',
  'garbage-collector',
  'job',
  'namespace',
  'persistentvolumeclaim-protection',
  'replicaset',
  'replicationcontroller',
  'resourcequota',
  'serviceaccount',
  'statefulset',
  'ttl-after-finished',
].map((name) => `${name}-controller`);

const pollMs = 200;
/** Equal states count as final if they last this long. The real Job controller collects changes for a second. */
const quietMs = 1_300;
/** States that differ count as final if they last this long. The real namespace controller waits five seconds. */
const patienceMs = 15_000;
/** Neither counts while a controller has not seen a change, unless that lasts this long. */
const behindMs = 120_000;
/** The controllers of these kinds tell which generation they have seen. */
const observedKinds = /^(DaemonSet|Deployment|PodDisruptionBudget|ReplicaSet|ReplicationController|StatefulSet) /;

export interface StateDifference {
  readonly place: string;
  readonly real: Tree;
  readonly ours: Tree;
}

export async function startControlPlanes(assets: string): Promise<Comparison> {
  const comparison = await Comparison.start(assets, [], { THREEMASTER_CONTROLLERS: controllers.join() });
  const { real, ours } = comparison;
  real.run(assets, 'kube-controller-manager', [
    `--kubeconfig=${writeKubeconfig(real.folder, real.port)}`,
    `--controllers=${controllers.join()},root-ca-certificate-publisher-controller`,
    '--leader-elect=false',
    '--secure-port=0',
    '--kube-api-qps=500',
    '--kube-api-burst=500',
  ]);
  for (const server of [real, ours]) {
    for (const { metadata, spec } of nodes) {
      await server.send({ method: 'POST', path: '/api/v1/nodes', body: { metadata, spec } });
      // Admission has added the taint of a node that is not ready.
      const headers = { 'Content-Type': patchTypes.merge };
      await server.send({
        method: 'PATCH',
        path: `/api/v1/nodes/${metadata.name}`,
        headers,
        body: { spec: { taints: spec.taints ?? null } },
      });
    }
  }
  return comparison;
}

/** One scenario on both servers. */
export class ScenarioRun {
  readonly #servers: readonly Session[];
  readonly #place: Place;
  readonly #scenario: Scenario;

  constructor({ real, ours }: Comparison, place: Place, scenario: Scenario) {
    this.#servers = [new Session(real), new Session(ours)];
    this.#place = place;
    this.#scenario = scenario;
  }

  /** Resolves with the steps that were taken, and with the differences after the last one. */
  async run(): Promise<{ readonly steps: readonly Step[]; readonly differences: readonly StateDifference[] }> {
    const { namespace: name } = this.#place;
    const { steps } = this.#scenario;
    await this.#sendToBoth({ method: 'POST', path: '/api/v1/namespaces', body: { metadata: { name } } });
    await this.#sendToBoth({
      method: 'GET',
      path: this.#place.path('ConfigMap', 'kube-root-ca.crt'),
      until: ({ code }) => code === 200,
    });
    try {
      for (const [index, step] of steps.entries()) {
        const [real, ours] = await Promise.all(this.#servers.map((server) => this.#act(server, step)));
        const differences = isDeepStrictEqual(real, ours) ? await this.#settle() : [{ place: 'codes', real, ours }];
        if (differences.length > 0) return { steps: steps.slice(0, index + 1), differences };
      }
      return { steps, differences: [] };
    } finally {
      await this.#sendToBoth({ method: 'DELETE', path: `/api/v1/namespaces/${name}` });
    }
  }

  async #sendToBoth(request: Request): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.send(request)));
  }

  /** Resolves with the codes of the responses. */
  async #act(server: Session, { actions }: Step): Promise<readonly number[]> {
    const codes: number[] = [];
    for (const action of actions) {
      const requests = typeof action === 'function' ? action(await this.#objects(server)) : [action];
      for (const request of requests) codes.push((await server.send(request)).code);
    }
    return codes;
  }

  async #settle(): Promise<readonly StateDifference[]> {
    let [last, changedAtMs]: [Tree, number] = [undefined, 0];
    for (;;) {
      const states = await Promise.all(this.#servers.map((server) => this.#observe(server)));
      if (!isDeepStrictEqual(states, last)) [last, changedAtMs] = [states, performance.now()];
      const differences = compareStates('', states[0], states[1]);
      const waitMs = states.some(isBehind) ? behindMs : differences.length === 0 ? quietMs : patienceMs;
      if (performance.now() - changedAtMs > waitMs) return differences;
      await delay(pollMs);
    }
  }

  async #observe(server: Session): Promise<Tree> {
    const objects = await this.#objects(server);
    for (const request of podUpdates(this.#place, objects)) await server.send(request);
    const events = objects.filter(({ kind }) => kind === 'Event');
    const others = objects.filter(({ kind }) => kind !== 'Event');
    return { ...comparableState(others.map(withoutListed)), ...comparableEvents(events) };
  }

  async #objects(server: Session): Promise<Tree[]> {
    const { body: namespace } = await server.send({
      method: 'GET',
      path: `/api/v1/namespaces/${this.#place.namespace}`,
    });
    const lists = this.#scenario.kinds.map(async (kind) => {
      const { body } = await server.send({ method: 'GET', path: this.#place.path(kind) });
      return body.items.map((item: Tree) => ({ ...item, kind }));
    });
    // Each cluster has a CA of its own.
    const objects = (await Promise.all(lists)).flat().filter(({ metadata }) => metadata.name !== 'kube-root-ca.crt');
    return namespace.kind === 'Namespace' ? [namespace, ...objects] : objects;
  }
}

/** In a comparable state, `observedGeneration` is the number of generations that a controller has not seen. */
function isBehind(state: Record<string, Tree>): boolean {
  return Object.entries(state).some(
    ([name, { metadata, status }]) =>
      observedKinds.test(name) && metadata.deletionTimestamp === undefined && status?.observedGeneration !== 0,
  );
}

function compareStates(place: string, real: Tree, ours: Tree): StateDifference[] {
  if (!isBranch(real) || !isBranch(ours)) return real === ours ? [] : [{ place, real, ours }];
  const keys = new Set([...Object.keys(real), ...Object.keys(ours)]);
  return [...keys].flatMap((key) => compareStates(place === '' ? key : `${place}.${key}`, real[key], ours[key]));
}
