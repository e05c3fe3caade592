/** Finds the AppArmor profile of a container among those that the machine has loaded. */
import type { SecurityProfile } from '../../../kubernetes/ports/programs-port.ts';

/** The default profiles of container engines. Each of them fits all containers. */
const defaults = ['cri-containerd.apparmor.d', 'docker-default', 'crio-default'] as const;

/**
 * Returns the name of the profile, or null for none. `loaded` is the text of `/sys/kernel/security/apparmor/profiles`,
 * with lines such as `docker-default (enforce)`, or null if AppArmor is not enabled. Throws an error with a message for
 * users if the profile cannot be enforced.
 */
export function findAppArmor(
  asked: SecurityProfile | undefined,
  isPrivileged: boolean,
  loaded: string | null,
): string | null {
  if (asked === undefined || (asked.type === 'default' && isPrivileged)) return null;
  if (loaded === null) throw new Error('Cannot enforce AppArmor: AppArmor is not enabled on the host');
  const names = new Set(loaded.split('\n').map((line) => line.replace(/ \(\w+\)$/, '')));
  const wanted = asked.type === 'named' ? [asked.name] : defaults;
  const found = wanted.find((name) => names.has(name));
  if (found !== undefined) return found;
  if (asked.type === 'named') throw new Error(`Cannot enforce AppArmor: profile "${asked.name}" is not loaded`);
  throw new Error(`Cannot enforce AppArmor: none of the profiles ${defaults.join(', ')} is loaded`);
}
