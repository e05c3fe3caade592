/**
 * Reads the seccomp and AppArmor profiles of this machine that the security context of a Linux container names.
 * `linux-containers.ts` puts the result into the specification for runc.
 */
import { readFileSync } from 'node:fs';
import { join, normalize } from 'node:path';
import type { ContainerPrivileges } from '../../../kubernetes/ports/programs-port.ts';
import { ownArchitecture } from '../image-store/architecture.ts';
import { findAppArmor } from '../oci/apparmor.ts';
import { parseSeccomp, type Seccomp } from '../oci/seccomp.ts';
import type { SecurityPlan } from '../oci/specification.ts';
import { textOf } from './node-namespaces.ts';

/** The folder in which kubelets look for the profiles of `localhostProfile`. */
const seccompFolder = '/var/lib/kubelet/seccomp';
const appArmorState = '/sys/module/apparmor/parameters/enabled';
const appArmorProfiles = '/sys/kernel/security/apparmor/profiles';

/** Throws an error with a message for users if a profile does not exist. */
export function securityOf({ seccomp, appArmor, isPrivileged = false }: ContainerPrivileges): SecurityPlan {
  const loaded = textOf(appArmorState).startsWith('Y') ? textOf(appArmorProfiles) : null;
  return {
    seccomp: seccomp?.type === 'named' && !isPrivileged ? readSeccomp(seccomp.name) : null,
    appArmor: findAppArmor(appArmor, isPrivileged, loaded),
    architecture: ownArchitecture,
  };
}

function readSeccomp(name: string): Seccomp {
  const path = join(seccompFolder, normalize(`/${name}`));
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    throw new Error(`cannot load seccomp profile "${path}": there is no such file`);
  }
  return parseSeccomp(text, path);
}
