/**
 * Warnings about valid pods and pod templates. Models kubernetes pkg/api/pod/warnings.go, in the same order.
 */

import { duplicatesIn } from '../../../base/repeats.ts';
import { at, child } from '../../api/field-error.ts';
import { checkLabelValue } from '../../api/names.ts';
import type { StringMap } from '../../api/object-meta.ts';
import type { NodeSelectorTerm, PodAffinity } from '../pod/scheduling-types.ts';
import type { PodSpec } from '../pod/types.ts';
import { addressWarnings } from './addresses.ts';
import { fractionWarnings } from './amounts.ts';
import { containerWarnings } from './containers.ts';
import { labelWarnings } from './node-labels.ts';
import { volumeWarnings } from './volumes.ts';

const nullSelector = 'a null labelSelector results in matching no pod';
const forgottenAnnotations = [
  ['scheduler.alpha.kubernetes.io/critical-pod', 'v1.16+', 'priorityClassName'],
  ['security.alpha.kubernetes.io/sysctls', 'v1.11+', 'sysctls'],
  ['security.alpha.kubernetes.io/unsafe-sysctls', 'v1.11+', 'sysctls'],
] as const;
const seccompAnnotation = 'seccomp.security.alpha.kubernetes.io/pod';
const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';

/** `path` is the path of the pod template. It is empty for a pod. */
export function podWarnings(
  { metadata, spec }: { readonly metadata?: { readonly annotations?: StringMap }; readonly spec: PodSpec },
  path: string,
): readonly string[] {
  const place = path === '' ? 'spec' : child(path, 'spec');
  const annotationsPath = path === '' ? 'metadata.annotations' : child(path, 'metadata.annotations');
  const annotations = metadata?.annotations ?? {};
  return [
    ...Object.keys(spec.nodeSelector ?? {}).flatMap((label) => labelWarnings(`${place}.nodeSelector[${label}]`, label)),
    ...nodeAffinityWarnings(spec, child(place, 'affinity.nodeAffinity')),
    ...spreadWarnings(spec, child(place, 'topologySpreadConstraints')),
    ...forgottenAnnotations
      .filter(([name]) => annotations[name] !== undefined)
      .map(
        ([name, since, field]) =>
          `${annotationsPath}[${name}]: non-functional in ${since}; use the "${field}" field instead`,
      ),
    ...volumeWarnings(spec.volumes ?? [], child(place, 'volumes')),
    ...nameWarnings(spec, place),
    ...fractionWarnings(child(place, 'overhead'), spec.overhead, ['memory', 'ephemeral-storage']),
    ...(annotations[seccompAnnotation] !== undefined && spec.securityContext?.seccompProfile === undefined
      ? [`${annotationsPath}[${seccompAnnotation}]: non-functional in v1.27+; use the "seccompProfile" field instead`]
      : []),
    ...containerWarnings(spec, place, { annotations, annotationsPath, isTemplate: path !== '' }),
    ...((spec.terminationGracePeriodSeconds ?? 0) < 0
      ? [`${place}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`]
      : []),
    ...podAffinityWarnings(spec.affinity?.podAffinity, child(place, 'affinity.podAffinity')),
    ...podAffinityWarnings(spec.affinity?.podAntiAffinity, child(place, 'affinity.podAntiAffinity')),
    ...(spec.dnsConfig?.nameservers ?? []).flatMap((address, index) =>
      addressWarnings(at(child(place, 'dnsConfig.nameservers'), index), address),
    ),
    ...(spec.hostAliases ?? []).flatMap(({ ip }, index) =>
      addressWarnings(child(at(child(place, 'hostAliases'), index), 'ip'), ip),
    ),
  ];
}

/** Returns warnings about deprecated labels in the terms of a node affinity. */
export function termWarnings(terms: readonly NodeSelectorTerm[], path: string): readonly string[] {
  return terms.flatMap(({ matchExpressions = [] }, index) =>
    matchExpressions.flatMap(({ key }, place) =>
      labelWarnings(child(at(child(at(path, index), 'matchExpressions'), place), 'key'), key, `: ${key} is `),
    ),
  );
}

function nodeAffinityWarnings({ affinity }: PodSpec, path: string): readonly string[] {
  const { nodeAffinity } = affinity ?? {};
  const terms = nodeAffinity?.[required]?.nodeSelectorTerms ?? [];
  const wishes = (nodeAffinity?.[preferred] ?? []).flatMap(({ preference }, index) => {
    const place = child(at(child(path, preferred), index), 'preference.matchExpressions');
    return (preference.matchExpressions ?? []).flatMap(({ key, values = [] }, which) => [
      ...labelWarnings(child(at(place, which), 'key'), key, `: ${key} is `),
      ...values.flatMap((value, number) =>
        checkLabelValue(value).map(
          (problem) => `${at(child(at(place, which), 'values'), number)}: ${value} is invalid, ${problem}`,
        ),
      ),
    ]);
  });
  return [...termWarnings(terms, child(child(path, required), 'nodeSelectorTerms')), ...wishes];
}

function spreadWarnings({ topologySpreadConstraints = [] }: PodSpec, path: string): readonly string[] {
  return topologySpreadConstraints.flatMap(({ topologyKey, labelSelector }, index) => [
    ...labelWarnings(child(at(path, index), 'topologyKey'), topologyKey, `: ${topologyKey} is `),
    ...(labelSelector === undefined ? [`${at(path, index)}.labelSelector: ${nullSelector}`] : []),
  ]);
}

/** Returns warnings about duplicates in lists whose items should be unique. */
function nameWarnings({ hostAliases = [], imagePullSecrets = [] }: PodSpec, path: string): readonly string[] {
  const addresses = hostAliases.map(({ ip }) => ip);
  const secrets = imagePullSecrets.map(({ name = '' }) => name);
  const duplicateAddresses = duplicatesIn(addresses);
  const duplicateSecrets = duplicatesIn(secrets);
  return [
    ...addresses.flatMap((ip, index) =>
      duplicateAddresses.has(index)
        ? [`${at(child(path, 'hostAliases'), index)}.ip: duplicate ip ${JSON.stringify(ip)}`]
        : [],
    ),
    ...secrets.flatMap((name, index) => {
      const place = `${at(child(path, 'imagePullSecrets'), index)}.name`;
      return [
        ...(duplicateSecrets.has(index) ? [`${place}: duplicate name ${JSON.stringify(name)}`] : []),
        ...(name === '' ? [`${place}: invalid empty name ""`] : []),
      ];
    }),
  ];
}

function podAffinityWarnings(affinity: PodAffinity | undefined, path: string): readonly string[] {
  return [
    ...(affinity?.[required] ?? []).flatMap(({ labelSelector }, index) =>
      labelSelector === undefined ? [`${at(child(path, required), index)}.labelSelector: ${nullSelector}`] : [],
    ),
    ...(affinity?.[preferred] ?? []).flatMap(({ podAffinityTerm }, index) =>
      podAffinityTerm.labelSelector === undefined
        ? [`${at(child(path, preferred), index)}.podAffinityTerm.labelSelector: ${nullSelector}`]
        : [],
    ),
  ];
}
