/**
 * The additional checks of the Pod Security Standard `restricted`. Models k8s.io/pod-security-admission
 * policy/check_*.go of that level.
 */
import type { Container } from '../pod/types.ts';
import type { Volume } from '../pod/volume-types.ts';
import { addedCapabilities, baselineChecks, callFilters, hostPaths, processMounts } from './baseline.ts';
import type { CheckedPod, SecurityCheck } from './check.ts';
import { containersOf, counted, distinct, quotedList, settersOf } from './wording.ts';

const volumeTypes = new Set(
  'configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret'.split(' '),
);

/** Returns whether the pod is for Windows, where some of the fields cannot be set. */
function isWindows({ spec }: CheckedPod, version: number): boolean {
  return version >= 25 && spec.os?.name === 'windows';
}

/** Returns whether the pod has its own user namespace. It can then run as root. */
function hasOwnUsers({ spec }: CheckedPod, version: number): boolean {
  return version >= 35 && spec.hostUsers === false;
}

const escalation: SecurityCheck = (pod, version) => {
  if (version < 8 || isWindows(pod, version)) return null;
  const bad = pod.containers.filter((each) => each.securityContext?.allowPrivilegeEscalation !== false);
  if (bad.length === 0) return null;
  const detail = `${containersOf(names(bad))} must set securityContext.allowPrivilegeEscalation=false`;
  return { reason: 'allowPrivilegeEscalation != false', detail };
};

const droppedCapabilities: SecurityCheck = (pod, version) => {
  if (version < 22) return addedCapabilities(pod, version);
  if (isWindows(pod, version)) return null;
  const added = (each: Container): readonly string[] =>
    (each.securityContext?.capabilities?.add ?? []).filter((name) => name !== 'NET_BIND_SERVICE');
  const keeping = pod.containers.filter(({ securityContext }) => !securityContext?.capabilities?.drop?.includes('ALL'));
  const adding = pod.containers.filter((each) => added(each).length > 0);
  const details: string[] = [];
  if (keeping.length > 0) {
    details.push(`${containersOf(names(keeping))} must set securityContext.capabilities.drop=["ALL"]`);
  }
  if (adding.length > 0) {
    const found = quotedList(distinct(adding.flatMap(added)));
    details.push(`${containersOf(names(adding))} must not include ${found} in securityContext.capabilities.add`);
  }
  return details.length === 0 ? null : { reason: 'unrestricted capabilities', detail: details.join('; ') };
};

const restrictedVolumes: SecurityCheck = ({ spec }) => {
  const typeOf = (volume: Volume): string => Object.keys(volume).find((name) => name !== 'name') ?? 'unknown';
  const bad = (spec.volumes ?? []).filter((volume) => !volumeTypes.has(typeOf(volume)));
  if (bad.length === 0) return null;
  const types = distinct(bad.map(typeOf));
  const what = counted('restricted volume type', types.length);
  const uses = bad.length === 1 ? 'uses' : 'use';
  const volumes = `${counted('volume', bad.length)} ${quotedList(bad.map(({ name }) => name))}`;
  return { reason: 'restricted volume types', detail: `${volumes} ${uses} ${what} ${quotedList(types)}` };
};

const nonRoot: SecurityCheck = (pod, version) => {
  if (hasOwnUsers(pod, version)) return null;
  const reason = 'runAsNonRoot != true';
  const own = pod.spec.securityContext?.runAsNonRoot;
  const explicit = pod.containers.filter((each) => each.securityContext?.runAsNonRoot === false);
  const setters = settersOf(own === false, names(explicit));
  if (setters !== '') return { reason, detail: `${setters} must not set securityContext.runAsNonRoot=false` };
  const silent = own === true ? [] : pod.containers.filter((each) => each.securityContext?.runAsNonRoot === undefined);
  if (silent.length === 0) return null;
  return { reason, detail: `pod or ${containersOf(names(silent))} must set securityContext.runAsNonRoot=true` };
};

const rootUser: SecurityCheck = (pod, version) => {
  if (version < 23 || hasOwnUsers(pod, version)) return null;
  const bad = pod.containers.filter((each) => each.securityContext?.runAsUser === 0);
  const setters = settersOf(pod.spec.securityContext?.runAsUser === 0, names(bad));
  return setters === '' ? null : { reason: 'runAsUser=0', detail: `${setters} must not set runAsUser=0` };
};

const demandedFilters: SecurityCheck = (pod, version) => {
  if (version < 19 || isWindows(pod, version)) return version < 19 ? callFilters(pod, version) : null;
  const wrong = callFilters(pod, version);
  if (wrong !== null) return wrong;
  if (pod.spec.securityContext?.seccompProfile !== undefined) return null;
  const silent = pod.containers.filter((each) => each.securityContext?.seccompProfile === undefined);
  if (silent.length === 0) return null;
  const wanted = 'must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"';
  return { reason: 'seccompProfile', detail: `pod or ${containersOf(names(silent))} ${wanted}` };
};

function names(containers: readonly Container[]): readonly string[] {
  return containers.map(({ name }) => name);
}

/** The checks of `baseline` that a more restrictive check replaces. */
const replaced: ReadonlySet<SecurityCheck> = new Set([addedCapabilities, hostPaths, callFilters]);

/** In the order of the messages in Kubernetes. */
export const restrictedChecks: readonly SecurityCheck[] = [
  ...baselineChecks.filter((check) => !replaced.has(check)),
  escalation,
  droppedCapabilities,
  (pod, version) => (version >= 35 && pod.spec.hostUsers === false ? processMounts(pod, version) : null),
  restrictedVolumes,
  nonRoot,
  rootUser,
  demandedFilters,
];
