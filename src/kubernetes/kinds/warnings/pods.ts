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
  const fieldPath = path === '' ? 'spec' : child(path, 'spec');
  const annotationsPath = path === '' ? 'metadata.annotations' : child(path, 'metadata.annotations');
  const annotations = metadata?.annotations ?? {};
  return [
    ...Object.keys(spec.nodeSelector ?? {}).flatMap((label) =>
      labelWarnings(`${fieldPath}.nodeSelector[${label}]`, label),
    ),
    ...nodeAffinityWarnings(spec, child(fieldPath, 'affinity.nodeAffinity')),
    ...spreadWarnings(spec, child(fieldPath, 'topologySpreadConstraints')),
    ...forgottenAnnotations
      .filter(([name]) => annotations[name] !== undefined)
      .map(
        ([name, since, field]) =>
          `${annotationsPath}[${name}]: non-functional in ${since}; use the "${field}" field instead`,
      ),
    ...volumeWarnings(spec.volumes ?? [], child(fieldPath, 'volumes')),
    ...nameWarnings(spec, fieldPath),
    ...fractionWarnings(child(fieldPath, 'overhead'), spec.overhead, ['memory', 'ephemeral-storage']),
    ...(annotations[seccompAnnotation] !== undefined && spec.securityContext?.seccompProfile === undefined
      ? [`${annotationsPath}[${seccompAnnotation}]: non-functional in v1.27+; use the "seccompProfile" field instead`]
      : []),
    ...containerWarnings(spec, fieldPath, { annotations, annotationsPath, isTemplate: path !== '' }),
    ...((spec.terminationGracePeriodSeconds ?? 0) < 0
      ? [
          `${fieldPath}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`,
        ]
      : []),
    ...podAffinityWarnings(spec.affinity?.podAffinity, child(fieldPath, 'affinity.podAffinity')),
    ...podAffinityWarnings(spec.affinity?.podAntiAffinity, child(fieldPath, 'affinity.podAntiAffinity')),
    ...(spec.dnsConfig?.nameservers ?? []).flatMap((address, index) =>
      addressWarnings(at(child(fieldPath, 'dnsConfig.nameservers'), index), address),
    ),
    ...(spec.hostAliases ?? []).flatMap(({ ip }, index) =>
      addressWarnings(child(at(child(fieldPath, 'hostAliases'), index), 'ip'), ip),
    ),
  ];
}

/** Returns warnings about deprecated labels in the terms of a node affinity. */
export function termWarnings(terms: readonly NodeSelectorTerm[], path: string): readonly string[] {
  return terms.flatMap(({ matchExpressions = [] }, index) =>
    matchExpressions.flatMap(({ key }, position) =>
      labelWarnings(child(at(child(at(path, index), 'matchExpressions'), position), 'key'), key, `: ${key} is `),
    ),
  );
}

function nodeAffinityWarnings({ affinity }: PodSpec, path: string): readonly string[] {
  const { nodeAffinity } = affinity ?? {};
  const terms = nodeAffinity?.[required]?.nodeSelectorTerms ?? [];
  const wishes = (nodeAffinity?.[preferred] ?? []).flatMap(({ preference }, index) => {
    const fieldPath = child(at(child(path, preferred), index), 'preference.matchExpressions');
    return (preference.matchExpressions ?? []).flatMap(({ key, values = [] }, which) => [
      ...labelWarnings(child(at(fieldPath, which), 'key'), key, `: ${key} is `),
      ...values.flatMap((value, number) =>
        checkLabelValue(value).map(
          (problem) => `${at(child(at(fieldPath, which), 'values'), number)}: ${value} is invalid, ${problem}`,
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
      const fieldPath = `${at(child(path, 'imagePullSecrets'), index)}.name`;
      return [
        ...(duplicateSecrets.has(index) ? [`${fieldPath}: duplicate name ${JSON.stringify(name)}`] : []),
        ...(name === '' ? [`${fieldPath}: invalid empty name ""`] : []),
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
