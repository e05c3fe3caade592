/** Decides which user and groups the programs in a fake, `worker` or `process` container see as their own. */
import type { ContainerPrivileges, ProgramUser } from '../../kubernetes/ports/programs-port.ts';

/** Returns the user that the security contexts name, or root. */
export function userOf({ uid = 0, gid = 0, additionalGids = [] }: ContainerPrivileges = {}): ProgramUser {
  return { uid, gid, groups: additionalGids };
}
