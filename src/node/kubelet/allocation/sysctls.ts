/**
 * A kubelet admission check that rejects pods with unsafe sysctls, which could affect other pods or the host.
 * Models kubernetes pkg/kubelet/sysctl.
 */
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { safeSysctls } from '../../../kubernetes/kinds/podsecurity/baseline.ts';
import type { Refusal } from './admission.ts';

export function sysctlRefusalOf({ spec }: Pod): Refusal | null {
  for (const { name } of spec.securityContext?.sysctls ?? []) {
    const problem = problemOf(name.replaceAll('/', '.'), spec);
    if (problem !== null) return { reason: 'SysctlForbidden', message: `forbidden sysctl: "${name}" ${problem}` };
  }
  return null;
}

function problemOf(name: string, { hostNetwork, hostIPC }: Pod['spec']): string | null {
  if (!safeSysctls.has(name)) return 'not allowlisted';
  const isOfNetwork = name.startsWith('net.');
  if (isOfNetwork && hostNetwork === true) return 'not allowed with host net enabled';
  return !isOfNetwork && hostIPC === true ? 'not allowed with host ipc enabled' : null;
}
