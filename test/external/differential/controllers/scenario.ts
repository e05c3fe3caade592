/** Scenarios for controllers as plain data, and the parts that several generators need. */
import type { Random } from '../../../../src/base/random.ts';
import { patchTypes, type Request, type Tree } from '../request.ts';

/** A request, or a function that makes requests from the objects of a server, whose names and uids it has chosen. */
export type Action = Request | ((objects: readonly Tree[]) => readonly Request[]);

/** After each step, the controllers of both servers must reach the same state. */
export interface Step {
  readonly title: string;
  readonly actions: readonly Action[];
}

export interface Scenario {
  /** The kinds whose objects are compared. */
  readonly kinds: readonly Kind[];
  readonly steps: readonly Step[];
}

export type ScenarioGenerator = (random: Random, place: Place) => Scenario;

const groupVersions = {
  ConfigMap: 'v1',
  ControllerRevision: 'apps/v1',
  DaemonSet: 'apps/v1',
  Deployment: 'apps/v1',
  Endpoints: 'v1',
  EndpointSlice: 'discovery.k8s.io/v1',
  Event: 'v1',
  Job: 'batch/v1',
  PersistentVolumeClaim: 'v1',
  Pod: 'v1',
  PodDisruptionBudget: 'policy/v1',
  ReplicaSet: 'apps/v1',
  ReplicationController: 'v1',
  ResourceQuota: 'v1',
  Service: 'v1',
  ServiceAccount: 'v1',
  StatefulSet: 'apps/v1',
} as const;

export type Kind = keyof typeof groupVersions;

/** Makes requests for the namespace of a scenario. */
export class Place {
  readonly namespace: string;

  constructor(namespace: string) {
    this.namespace = namespace;
  }

  path(kind: Kind, name?: string): string {
    const groupVersion = groupVersions[kind];
    const resource = kind.toLowerCase().replace(/s?$/, 's');
    const collection = `${groupVersion === 'v1' ? '/api' : '/apis'}/${groupVersion}/namespaces/${this.namespace}/${resource}`;
    return name === undefined ? collection : `${collection}/${name}`;
  }

  create(kind: Kind, name: string, { metadata, ...rest }: Tree): Request {
    return { method: 'POST', path: this.path(kind), body: { metadata: { name, ...metadata }, ...rest } };
  }

  /** `name` can end with a subresource. */
  patch(kind: Kind, name: string, body: Tree): Request {
    return { method: 'PATCH', path: this.path(kind, name), headers: { 'Content-Type': patchTypes.merge }, body };
  }

  remove(kind: Kind, name: string, options: Tree = {}): Request {
    return { method: 'DELETE', path: this.path(kind, name), body: options };
  }

  /** Returns an action for one pod with the image. Pods of one owner with the same image are alike, except for their index. */
  onPod(image: string, act: (name: string) => Request): Exclude<Action, Request> {
    const index = ({ metadata }: Tree): string =>
      metadata.labels?.['apps.kubernetes.io/pod-index'] ?? metadata.generateName ?? metadata.name;
    const order = (pod: Tree): string => JSON.stringify([index(pod), pod.spec.affinity, pod.metadata.labels.app]);
    return (objects) =>
      objects
        .filter(
          ({ kind, spec, metadata }) =>
            kind === 'Pod' &&
            spec.containers[0].image === image &&
            metadata.ownerReferences &&
            !metadata.deletionTimestamp,
        )
        .sort((left, right) => order(left).localeCompare(order(right)))
        .slice(0, 1)
        .map(({ metadata }) => act(metadata.name));
  }
}

/** Returns a step that is named after its requests. */
export function step(...requests: readonly Request[]): Step {
  const titles = requests.map(
    ({ method, path, body }) => `${method} ${path.replace(/.*namespaces\/[^/]+\//, '')} ${JSON.stringify(body)}`,
  );
  return { title: titles.join('\n  '), actions: requests };
}

/** Returns some of the steps that `choices` make. */
export function someSteps(random: Random, count: number, choices: readonly (() => Step)[]): Step[] {
  return Array.from({ length: count }, () => random.pick(choices)());
}

export const webLabels = { app: 'web' };

/** The image says what becomes of a pod (kubelet.ts). */
export function podTemplate(image: string, spec: Tree = {}): Tree {
  return { metadata: { labels: webLabels }, spec: { containers: [{ name: 'main', image }], ...spec } };
}
