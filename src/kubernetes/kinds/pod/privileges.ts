/**
 * The privileges of containers and the namespaces of pods, from their security contexts. Models kubernetes
 * pkg/securitycontext DetermineEffectiveSecurityContext and pkg/kubelet/kuberuntime/security_context.go.
 */

import type { ContainerPrivileges, PodNamespaces, SecurityProfile } from '../../ports/programs-port.ts';
import type { AppArmorProfile, SeccompProfile } from './security-types.ts';
import type { Container, Pod } from './types.ts';

/** Returns the privileges of a container. Settings of the container take precedence over those of the pod. */
export function privilegesOf({ securityContext: own = {} }: Container, { spec }: Pod): ContainerPrivileges {
  const ofPod = spec.securityContext ?? {};
  const { add = [], drop = [] } = own.capabilities ?? {};
  const groups = [...(ofPod.supplementalGroups ?? []), ...(ofPod.fsGroup === undefined ? [] : [ofPod.fsGroup])];
  return definedOnly({
    uid: own.runAsUser ?? ofPod.runAsUser,
    gid: own.runAsGroup ?? ofPod.runAsGroup,
    additionalGids: groups.length === 0 ? undefined : groups,
    hasOwnGroupsOnly: ofPod.supplementalGroupsPolicy === 'Strict' ? true : undefined,
    mustNotBeRoot: (own.runAsNonRoot ?? ofPod.runAsNonRoot) === true ? true : undefined,
    isPrivileged: own.privileged === true ? true : undefined,
    allowsPrivilegeEscalation: own.allowPrivilegeEscalation === false ? false : undefined,
    isRootReadOnly: own.readOnlyRootFilesystem === true ? true : undefined,
    hasUnmaskedProc: own.procMount === 'Unmasked' ? true : undefined,
    addedCapabilities: add.length === 0 ? undefined : add,
    droppedCapabilities: drop.length === 0 ? undefined : drop,
    seccomp: profileOf(own.seccompProfile ?? ofPod.seccompProfile),
    appArmor: profileOf(own.appArmorProfile ?? ofPod.appArmorProfile),
  });
}

function profileOf(profile: SeccompProfile | AppArmorProfile | undefined): SecurityProfile | undefined {
  if (profile?.type === 'RuntimeDefault') return { type: 'default' };
  return profile?.type === 'Localhost' ? { type: 'named', name: profile.localhostProfile ?? '' } : undefined;
}

export function namespacesOf({ spec }: Pod): PodNamespaces {
  const { sysctls = [], fsGroup } = spec.securityContext ?? {};
  return definedOnly({
    processes: spec.hostPID === true ? 'node' : spec.shareProcessNamespace === true ? 'pod' : undefined,
    hasMachineIpc: spec.hostIPC === true ? true : undefined,
    hasOwnUsers: spec.hostUsers === false ? true : undefined,
    sysctls: sysctls.length === 0 ? undefined : sysctls,
    volumesGid: fsGroup,
  });
}

type Defined<Fields> = { [Name in keyof Fields]?: Exclude<Fields[Name], undefined> };

function definedOnly<Fields extends object>(fields: Fields): Defined<Fields> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Defined<Fields>;
}
