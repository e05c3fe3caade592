/**
 * Finds the user and the groups of a program in the files of its image. Models how containerd resolves `User` of an
 * image, and `runAsUser`, `runAsGroup` and `supplementalGroups` of a pod.
 */

export interface ProcessUser {
  readonly uid: number;
  readonly gid: number;
  readonly additionalGids: readonly number[];
}

export interface AskedUser {
  /** `USER[:GROUP]` of the image, as names or numbers. Empty for root. */
  readonly ofImage: string;
  /** The settings of the pod, which take precedence. */
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
  readonly additionalGids: readonly number[];
  /** True to ignore the groups that the image gives to the user. Absent for false. */
  readonly hasOwnGroupsOnly?: boolean | undefined;
}

/** The contents of `/etc/passwd` and `/etc/group`. Empty if the image does not have them. */
export interface UserFiles {
  readonly passwd: string;
  readonly group: string;
}

interface Account {
  readonly name: string;
  readonly id: number;
  readonly fields: readonly string[];
}

/** Throws an error with a message for users if the image names a user or group that it does not have. */
export function findUser(asked: AskedUser, files: UserFiles): ProcessUser {
  const [userPart = '', groupPart = ''] = asked.ofImage.split(':');
  const users = accounts(files.passwd);
  const groups = accounts(files.group);
  const named = userPart === '' ? '0' : userPart;
  const wanted = asked.uid === undefined ? named : String(asked.uid);
  const user = find(users, wanted);
  const uid = user?.id ?? numberOf(wanted);
  if (uid === null) throw new Error(`unable to find user ${wanted}: no matching entries in passwd file`);
  const namedGroup = asked.uid === undefined && groupPart !== '' ? groupPart : null;
  const ofUser = Number(user?.fields[3] ?? 0);
  const group = namedGroup === null ? ofUser : (find(groups, namedGroup)?.id ?? numberOf(namedGroup));
  if (group === null) throw new Error(`unable to find group ${namedGroup}: no matching entries in group file`);
  const gid = asked.gid ?? group;
  // An image that names a group wants no others (opencontainers/image-spec config.md, `User`).
  const isAlone = asked.hasOwnGroupsOnly === true || namedGroup !== null;
  const memberOf = groups.filter(
    ({ fields }) => !isAlone && user !== undefined && (fields[3] ?? '').split(',').includes(user.name),
  );
  // A program that changes its group must not lose the first one, to which files can refuse access (CVE-2023-25173).
  const additionalGids = [...new Set([gid, ...memberOf.map(({ id }) => id), ...asked.additionalGids])];
  return { uid, gid, additionalGids };
}

function accounts(text: string): readonly Account[] {
  return text.split('\n').flatMap((line) => {
    const fields = line.trim().split(':');
    const id = numberOf(fields[2] ?? '');
    return id === null || fields[0] === undefined ? [] : [{ name: fields[0], id, fields }];
  });
}

function find(all: readonly Account[], wanted: string): Account | undefined {
  return all.find(({ name }) => name === wanted) ?? all.find(({ id }) => id === numberOf(wanted));
}

function numberOf(text: string): number | null {
  return /^\d{1,10}$/.test(text) ? Number(text) : null;
}
