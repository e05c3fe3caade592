/**
 * Finds obstacles in the manifests of a test: things that keep its containers from starting, such as a missing
 * ConfigMap or Secret. `stress` lists them all at once, instead of letting the user find them one by one through
 * timeouts. `../obstacles.ts` reads the manifests from the cluster.
 */

import { controllerOf, type KubeObject, nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import { containersOf } from '../../../kubernetes/kinds/pod/references.ts';
import type { Container, Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { probeCommandOf } from '../../../kubernetes/kinds/pod/variable-references.ts';
import { builtInPod, type Manifests, templateOf, titleOf } from './evidence/containers.ts';
import type { Doubt } from './evidence/rule.ts';
import { startClaim, withDifferences } from './leaks.ts';
import type { FleetingData } from './lost-data.ts';
import { type Finding, type StressVerdict, unknownFinding, withAdvice } from './verdict.ts';

/** The pods that one manifest describes. */
export interface PodGroup {
  readonly title: string;
  readonly namespace: string;
  readonly spec: Pod['spec'];
  /** Empty for a CronJob that is not due, or a Deployment without replicas. */
  readonly pods: readonly Pod[];
  /** The templates of the claims that a StatefulSet makes. */
  readonly ownClaims: readonly PersistentVolumeClaim[];
}

export type NeededKind = 'ConfigMap' | 'Secret' | 'PersistentVolumeClaim' | 'ServiceAccount';

export interface Need {
  readonly kind: NeededKind;
  readonly name: string;
  readonly key?: string;
}

export interface NeededObject extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
  readonly binaryData?: Readonly<Record<string, string>>;
}

/** Returns an object in the namespace of a group. */
export type Lookup = (kind: NeededKind, name: string) => NeededObject | undefined;

export interface Obstacle {
  /** Such as `deployment/shop, container web`. */
  readonly where: string;
  /** With the remedy. */
  readonly text: string;
  /** True if a pod that exists cannot start, whatever the test does later. */
  readonly isFinal: boolean;
}

export interface Survey {
  readonly obstacles: readonly Obstacle[];
  readonly differences: readonly Doubt[];
  readonly fleeting: readonly FleetingData[];
}

export const emptySurvey: Survey = { obstacles: [], differences: [], fleeting: [] };

/** With the pods that existed at that time. */
export interface PodSurvey extends Survey {
  readonly pods: readonly Pod[];
}

export function podGroupsOf({ pods, owners }: Manifests): readonly PodGroup[] {
  const all = [...owners, ...pods.map((object) => ({ kind: 'pod', object }))];
  const byUid = new Map(all.map(({ object }) => [object.metadata.uid, object]));
  const topOf = (object: KubeObject): KubeObject => {
    const owner = byUid.get(controllerOf(object)?.uid);
    return owner === undefined ? object : topOf(owner);
  };
  const podsOf = new Map<KubeObject, Pod[]>(all.map(({ object }) => [object, []]));
  for (const pod of pods) podsOf.get(topOf(pod))?.push(pod);
  return all.flatMap(({ kind, object }) => {
    const spec = kind === 'pod' ? (object as Pod).spec : templateOf(object as never)?.spec;
    if (spec === undefined || topOf(object) !== object || builtInPod.test(nameOf(object))) return [];
    const namespace = namespaceOf(object);
    const title = titleOf(kind, object);
    const { volumeClaimTemplates = [] } = object.spec as { readonly volumeClaimTemplates?: PodGroup['ownClaims'] };
    return { title, namespace, spec, pods: podsOf.get(object) ?? [], ownClaims: volumeClaimTemplates };
  });
}

/** Returns the objects without which the pods do not start. A `fake` container reads no variables. */
export function needsOf({ spec, ownClaims }: PodGroup, fake: readonly string[] = []): readonly Need[] {
  type Reference = {
    readonly name?: string | undefined;
    readonly key?: string;
    readonly optional?: boolean | undefined;
  };
  const need = (kind: NeededKind, { name, key, optional }: Reference = {}): readonly Need[] =>
    name === undefined || optional === true ? [] : [{ kind, name, ...(key !== undefined && { key }) }];
  const ofContainers = containersOf({ spec } as Pod)
    .filter(({ name }) => !fake.includes(name))
    .flatMap(({ env = [], envFrom = [] }) => [
      ...envFrom.flatMap((each) => [...need('ConfigMap', each.configMapRef), ...need('Secret', each.secretRef)]),
      ...env.flatMap(({ valueFrom: from }) => [
        ...need('ConfigMap', from?.configMapKeyRef),
        ...need('Secret', from?.secretKeyRef),
      ]),
    ]);
  const ofVolumes = (spec.volumes ?? []).flatMap(({ name, configMap, secret, projected, persistentVolumeClaim }) => [
    ...need('ConfigMap', configMap),
    ...need('Secret', { name: secret?.secretName, optional: secret?.optional }),
    ...need('PersistentVolumeClaim', {
      name: persistentVolumeClaim?.claimName,
      optional: ownClaims.map(nameOf).includes(name),
    }),
    ...(projected?.sources ?? []).flatMap((each) => [
      ...need('ConfigMap', each.configMap),
      ...need('Secret', each.secret),
    ]),
  ]);
  const account = need('ServiceAccount', {
    name: spec.serviceAccountName,
    optional: spec.serviceAccountName === 'default',
  });
  return [...ofContainers, ...ofVolumes, ...account];
}

/** Returns one text for each object that is missing or lacks keys. */
export function unmetNeeds(needs: readonly Need[], lookup: Lookup): readonly string[] {
  const texts = needs.flatMap(({ kind, name }) => {
    const object = lookup(kind, name);
    const wanted = needs.flatMap((each) => (each.kind === kind && each.name === name ? (each.key ?? []) : []));
    const keys = [...new Set(wanted)].filter((key) => !Object.hasOwn({ ...object?.data, ...object?.binaryData }, key));
    const listed = `the key${keys.length === 1 ? '' : 's'} ${keys.join(', ')}`;
    if (object === undefined)
      return `the ${kind} "${name}" does not exist: apply one in setup${keys.length === 0 ? '' : `, with ${listed}`}`;
    return keys.length === 0 ? [] : `the ${kind} "${name}" lacks ${listed}: add ${keys.length === 1 ? 'it' : 'them'}`;
  });
  return [...new Set(texts)];
}

/** Returns the variables of a container. Those that come from a Secret or a field have a placeholder as their value. */
export function variablesOf({ env = [], envFrom = [] }: Container, lookup: Lookup): { name: string; value: string }[] {
  const placeholder = '1';
  const imported = envFrom.flatMap(({ prefix = '', configMapRef, secretRef }) => {
    const source = configMapRef
      ? lookup('ConfigMap', configMapRef.name ?? '')
      : lookup('Secret', secretRef?.name ?? '');
    return Object.entries(source?.data ?? {}).map(([key, value]) => ({
      name: prefix + key,
      value: configMapRef ? value : placeholder,
    }));
  });
  const own = env.map(({ name, value = '', valueFrom }) => {
    const { name: map = '', key = '' } = valueFrom?.configMapKeyRef ?? {};
    return { name, value: valueFrom === undefined ? value : (lookup('ConfigMap', map)?.data?.[key] ?? placeholder) };
  });
  return [...imported, ...own];
}

/** Returns the files of the ConfigMaps that a container mounts, by their paths. */
export function mountedFiles(
  { volumeMounts = [] }: Container,
  { spec }: PodGroup,
  lookup: Lookup,
): Record<string, string> {
  const files = volumeMounts.flatMap(({ name, mountPath, subPath }) => {
    const source = spec.volumes?.find((volume) => volume.name === name)?.configMap;
    return Object.entries(lookup('ConfigMap', source?.name ?? '')?.data ?? {}).flatMap(([key, text]) => {
      const path = source?.items?.find((item) => item.key === key)?.path ?? key;
      return subPath && subPath !== path
        ? []
        : [[subPath ? mountPath : `${mountPath.replace(/\/$/, '')}/${path}`, text]];
    });
  });
  return Object.fromEntries(files);
}

export function execsOf(container: Container): readonly (readonly string[])[] {
  const { startupProbe, readinessProbe, livenessProbe, lifecycle } = container;
  const ofProbes = [startupProbe, readinessProbe, livenessProbe].map(
    (probe) => probe && probeCommandOf(probe, container),
  );
  const ofHooks = [lifecycle?.postStart, lifecycle?.preStop].map((hook) => hook?.exec?.command);
  return [...ofProbes, ...ofHooks].flatMap((command) => (command?.length ? [command] : []));
}

/** Each obstacle is listed once, with all places that have it. */
export function obstaclesText(obstacles: readonly Obstacle[]): string {
  const texts = [...new Set(obstacles.map(({ text }) => text))];
  const items = texts.map((text, index) => {
    const places = new Set(obstacles.filter((each) => each.text === text).map(({ where }) => where));
    return `${index + 1}. ${[...places].join('; ')}\n   ${text}`;
  });
  return [
    `${texts.length} ${texts.length === 1 ? 'obstacle is' : 'obstacles are'} in the way of the pods:`,
    ...items,
  ].join('\n');
}

/** Returns whether the run would prove nothing. */
export function isBlocked({ obstacles }: Survey): boolean {
  return obstacles.some(({ isFinal }) => isFinal);
}

export function obstaclesFinding({ obstacles }: Survey): Finding {
  return unknownFinding('pods', startClaim, obstaclesText(obstacles));
}

/** Obstacles that a run may never reach are only listed if it has not passed. */
export function withSurvey(verdict: StressVerdict, survey: Survey, accepted?: readonly string[]): StressVerdict {
  const warned = withDifferences(verdict, survey.differences, accepted);
  const isListed = verdict.ok || isBlocked(survey) || survey.obstacles.length === 0;
  return isListed ? warned : withAdvice(warned, obstaclesText(survey.obstacles));
}
