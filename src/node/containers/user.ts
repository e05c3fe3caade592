/** The user whom programs in a container see. */
import type { ContainerPrivileges, ProgramUser } from '../../kubernetes/ports/programs-port.ts';

/** Returns the user that the security contexts name, or root. */
export function userOf({ uid = 0, gid = 0, additionalGids = [] }: ContainerPrivileges = {}): ProgramUser {
  return { uid, gid, groups: additionalGids };
}
