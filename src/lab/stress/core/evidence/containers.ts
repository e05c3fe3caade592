/**
 * Finds the containers of a user's manifests that have never run, and test options that name no existing container or
 * image. A stress run with either has not tested what the user meant, so its outcome is `unknown` instead of `ok`.
 */
import { keysOfImage } from '../../../../base/image-keys.ts';
import {
  controllerOf,
  isBeingDeleted,
  type KubeObject,
  nameOf,
  namespaceOf,
  uidOf,
} from '../../../../kubernetes/api/object-meta.ts';
import type { LabelSelectorSpec } from '../../../../kubernetes/api/selectors/label-selector.ts';
import { containersOf, statusesOf } from '../../../../kubernetes/kinds/pod/references.ts';
import type { Container, ContainerStatus, Pod } from '../../../../kubernetes/kinds/pod/types.ts';

type Template = Pick<Pod, 'spec'>;

interface Conditions {
  readonly conditions?: readonly {
    readonly type: string;
    readonly status: string;
    readonly reason?: string;
    readonly message?: string;
  }[];
}

/** An object that makes pods. */
export interface PodOwner extends KubeObject {
  readonly spec?: {
    readonly replicas?: number;
    readonly selector?: LabelSelectorSpec;
    readonly suspend?: boolean;
    readonly template?: Template;
    readonly jobTemplate?: { readonly spec?: { readonly template?: Template } };
  };
  readonly status?: Conditions & { readonly succeeded?: number; readonly lastScheduleTime?: string };
}

export const ownerKinds = ['deployment', 'replicaset', 'statefulset', 'daemonset', 'job', 'cronjob'] as const;

export interface Manifests {
  readonly pods: readonly Pod[];
  readonly owners: readonly { readonly kind: (typeof ownerKinds)[number]; readonly object: PodOwner }[];
}

export type NamedContainer = Pick<Container, 'name' | 'image'>;

export interface IdleContainer {
  readonly text: string;
  /** True if waiting is unlikely to help. */
  readonly isFinal: boolean;
}

/** The pods of built-in workloads have checks of their own, and some fail on purpose. */
export const builtInPod = /^stress-\d+-\d+/;

const passingReasons: ReadonlySet<unknown> = new Set([undefined, 'ContainerCreating', 'PodInitializing']);

/** Of the replicas of a container, one must have started. `exempt` has the names of those that may be fake. */
export function idleContainers({ pods, owners }: Manifests, exempt: readonly string[]): readonly IdleContainer[] {
  const ownerUids = new Set<string | undefined>(owners.map(({ object }) => uidOf(object)));
  const podsByOwner = Map.groupBy(pods, (pod) => controllerOf(pod)?.uid);
  const groups = [
    ...owners.flatMap(({ kind, object }) =>
      needsPods(kind, object) ? { kind, object, template: templateOf(object) } : [],
    ),
    ...pods.flatMap((pod) =>
      ownerUids.has(controllerOf(pod)?.uid) ? [] : { kind: 'pod', object: pod, template: pod },
    ),
  ].filter(({ object }) => !builtInPod.test(nameOf(object)) && !isBeingDeleted(object));
  // A Job that the test has made from a CronJob need not belong to it, so any pod with such a container counts.
  const hasCronJobs = groups.some(({ kind }) => kind === 'cronjob');
  const startedBeside = startedByContainer(hasCronJobs ? pods : []);
  return groups.flatMap(({ kind, object, template }) => {
    const own = kind === 'pod' ? [object as Pod] : (podsByOwner.get(uidOf(object)) ?? []);
    const hasRun = (name: string): boolean =>
      kind === 'cronjob'
        ? containersIn(template).some((each) => startedBeside.get(keyOf(each))?.has(name))
        : own.some((pod) => hasStarted(statusOf(pod, name)));
    const idle = containersIn(template).find(({ name }) => !exempt.includes(name) && !hasRun(name));
    if (idle === undefined) return [];
    const { text, isFinal } = causeOf(kind, object as PodOwner, own, idle.name);
    const remedy = `Let it start, or list it in notSimulated.containers`;
    return { text: `container ${idle.name} of ${titleOf(kind, object)} has not run: ${text}. ${remedy}`, isFinal };
  });
}

/** Returns, by the key of a container, the names of all that have started in the pods with such a container. */
function startedByContainer(pods: readonly Pod[]): ReadonlyMap<string, ReadonlySet<string>> {
  const started = new Map<string, Set<string>>();
  for (const pod of pods) {
    const statuses = statusesOf(pod).filter(hasStarted);
    for (const key of containersOf(pod).map(keyOf)) {
      const names = started.get(key) ?? new Set<string>();
      for (const { name } of statuses) names.add(name);
      started.set(key, names);
    }
  }
  return started;
}

function keyOf({ name, image }: NamedContainer): string {
  return `${name} ${image}`;
}

/** Returns all containers that the manifests have, whether or not they run. */
export function declaredContainers({ pods, owners }: Manifests): readonly NamedContainer[] {
  return [...pods, ...owners.map(({ object }) => templateOf(object))].flatMap(containersIn);
}

export function unusedImages(keys: readonly string[], containers: readonly NamedContainer[]): readonly string[] {
  const images = containers.map(({ image = '' }) => image);
  const used = new Set(images.flatMap(keysOfImage));
  return keys
    .filter((key) => !used.has(key))
    .map((key) => `no container has the image "${key}". Correct or remove that key; ${choices('images', images)}`);
}

export function unusedNames(names: readonly string[], containers: readonly NamedContainer[]): readonly string[] {
  const known = containers.map(({ name }) => name);
  return names
    .filter((name) => !known.includes(name))
    .map((name) => `no container has the name "${name}". Correct or remove it; ${choices('containers', known)}`);
}

function choices(noun: string, names: readonly string[]): string {
  return names.length === 0 ? 'the test has no pods' : `the ${noun} are ${[...new Set(names)].sort().join(', ')}`;
}

/**
 * A Deployment and a CronJob that has begun are judged by the objects that they make, and a failed Job as an incident.
 */
function needsPods(kind: string, { spec, status }: PodOwner): boolean {
  if (kind === 'deployment' || spec?.replicas === 0 || spec?.suspend === true) return false;
  if (status?.conditions?.some(({ type, status: isTrue }) => type === 'Failed' && isTrue === 'True')) return false;
  return status?.lastScheduleTime === undefined && (status?.succeeded ?? 0) === 0;
}

export function templateOf({ spec }: PodOwner): Template | undefined {
  return spec?.template ?? spec?.jobTemplate?.spec?.template;
}

function containersIn(template: Template | undefined): readonly Container[] {
  return template === undefined ? [] : containersOf({ spec: template.spec } as Pod);
}

function statusOf(pod: Pod, container: string): ContainerStatus | undefined {
  return statusesOf(pod).find(({ name }) => name === container);
}

function hasStarted(status: ContainerStatus | undefined): boolean {
  return (status?.state?.running ?? status?.state?.terminated ?? status?.lastState?.terminated) !== undefined;
}

export function titleOf(kind: string, object: KubeObject): string {
  const deployment = kind === 'replicaset' ? controllerOf(object) : undefined;
  const title =
    deployment === undefined ? `${kind}/${nameOf(object)}` : `${deployment.kind.toLowerCase()}/${deployment.name}`;
  return namespaceOf(object) === 'default' ? title : `${title} in ${namespaceOf(object)}`;
}

function causeOf(kind: string, owner: PodOwner, [pod]: readonly Pod[], container: string): IdleContainer {
  if (kind === 'cronjob')
    return { text: 'its schedule was never due, and the test has made no Job from it', isFinal: true };
  if (pod === undefined) {
    const failure = owner.status?.conditions?.find(({ type }) => type === 'ReplicaFailure')?.message;
    return { text: failure ?? 'it has no pod, and its events may say why', isFinal: failure !== undefined };
  }
  const { reason, message } = statusOf(pod, container)?.state?.waiting ?? {};
  if (!passingReasons.has(reason)) return { text: [reason, message].filter(Boolean).join(': '), isFinal: true };
  const obstacle = (pod.status as Conditions | undefined)?.conditions?.find(
    (each) => each.status === 'False' && each.message,
  );
  return { text: obstacle?.message ?? pod.status?.message ?? reason ?? 'its pod is pending', isFinal: false };
}
