/**
 * The user of a process in a `worker` container, on a thread and in simulation: what Node.js reports about it, and
 * which files of its image it may change, by the owners and modes that the Dockerfile states.
 */
import { resolve } from 'node:path';
import type { ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import type { PodUser } from '../../../kubernetes/ports/image-facts.ts';
import { isWithin, withoutAlias } from '../../../platform/nodejs/project-paths.ts';
import { gidOf, homeOf, userNamed } from '../../containers/images/image-accounts.ts';
import type { ImageEntry } from '../../containers/images/image-entries.ts';
import { folderName } from '../../shell/interpreter/paths.ts';
import { type ImageFiles, imageFilesOf } from './image-files.ts';

/** `unlink` removes or replaces an entry of a folder, and `attributes` changes its mode or its owner. */
export type FileUse = 'create' | 'unlink' | 'write' | 'attributes';

/** A number is the line of an instruction whose effect is not known, and without which the answer is no. */
type Permission = boolean | number;

export class ContainerUser {
  #user: PodUser;
  readonly #place: ProjectPlace | null;
  /** The paths for which the Dockerfile no longer holds, with all that is below them. */
  readonly #changed: Set<string>;
  readonly #doubted: (line: number, path: string) => void;

  /** `doubted` is called if a change is allowed only because the effect of an instruction is not known. */
  constructor(user: PodUser, place: ProjectPlace | null, doubted: (line: number, path: string) => void = () => {}) {
    this.#user = user;
    this.#place = place;
    this.#doubted = doubted;
    this.#changed = new Set(user.prepared?.map((path) => this.#ownPath(path)));
  }

  get current(): PodUser {
    return this.#user;
  }

  /** Returns the error code for a change of a path that is in no volume, or null if the change is allowed. */
  refusal(given: string, use: FileUse): 'EACCES' | 'EPERM' | null {
    const files = this.#place && imageFilesOf(this.#place);
    const isRoot = this.#user.uid === 0;
    if (files === null || (isRoot && use !== 'attributes')) return null;
    const path = this.#ownPath(given);
    if ([...this.#changed].some((each) => isWithin(path, each))) return null;
    const imagePaths = files.imagePathsOf(path);
    const answers = isRoot ? [] : imagePaths.map((each) => this.#permission(files, each, use));
    if (answers.length > 0 && !answers.includes(true)) {
      const line = answers.find((answer) => typeof answer === 'number');
      if (line === undefined) return use === 'attributes' ? 'EPERM' : 'EACCES';
      this.#doubted(line, imagePaths[answers.indexOf(line)] ?? path);
    }
    const isLasting = use === 'unlink' || use === 'attributes';
    if (isLasting && (isRoot || imagePaths.some((each) => files.entryAt(each) !== null))) this.#changed.add(path);
    return null;
  }

  /**
   * Returns whether it may read a file of a ConfigMap or a Secret, which belongs to root. `fsGroup` makes that
   * readable, and it is not told apart from other further groups.
   */
  mayReadProjected(modeOf: () => number): boolean {
    const { uid, gid, groups } = this.#user;
    return this.#place === null || uid === 0 || groups.length > 0 || (modeOf() & (gid === 0 ? 0o040 : 0o004)) !== 0;
  }

  /** Returns the members of `process` that are about its user. The effective user is always the real one. */
  processMembers(): object {
    const setuid = (name: string | number): void =>
      this.#change(userNamed(this.#user.accounts, String(name))?.uid, name, 'uid');
    const setgid = (name: string | number): void => this.#change(gidOf(this.#accounts, String(name)), name, 'gid');
    const setgroups = (names: readonly (string | number)[]): void => {
      this.#mustBeRoot();
      this.#user = { ...this.#user, groups: names.flatMap((name) => gidOf(this.#accounts, String(name)) ?? []) };
    };
    return {
      getuid: () => this.#user.uid,
      geteuid: () => this.#user.uid,
      getgid: () => this.#user.gid,
      getegid: () => this.#user.gid,
      getgroups: () => [...new Set([this.#user.gid, ...this.#user.groups])],
      setuid,
      seteuid: setuid,
      setgid,
      setegid: setgid,
      setgroups,
      initgroups: (name: string | number, extra: string | number) =>
        setgroups([...(userNamed(this.#user.accounts, String(name))?.groups ?? []), extra]),
    };
  }

  /** Implements `os.userInfo`, which fails for a user without an account. */
  readonly userInfo = (): object => {
    const { uid, accounts } = this.#user;
    const account = this.#accounts.users.find((each) => each.uid === uid);
    if (account === undefined && accounts?.isComplete === true) {
      const message = 'A system error occurred: uv_os_get_passwd returned ENOENT (no such file or directory)';
      throw Object.assign(new Error(message), { name: 'SystemError', code: 'ERR_SYSTEM_ERROR' });
    }
    const { gid, name } = account ?? { gid: this.#user.gid, name: String(uid) };
    return { uid, gid, username: name, homedir: homeOf(this.#user), shell: null };
  };

  get #accounts(): NonNullable<PodUser['accounts']> {
    return userNamed(this.#user.accounts, '0')?.accounts ?? { users: [], groups: [], isComplete: false };
  }

  #change(id: number | undefined, name: string | number, which: 'uid' | 'gid'): void {
    if (id === undefined) {
      const message = `${which === 'uid' ? 'User' : 'Group'} identifier does not exist: ${name}`;
      throw Object.assign(new Error(message), { code: 'ERR_UNKNOWN_CREDENTIAL' });
    }
    if (id !== this.#user[which]) this.#mustBeRoot();
    this.#user = { ...this.#user, [which]: id };
  }

  #mustBeRoot(): void {
    if (this.#user.uid !== 0) throw Object.assign(new Error('EPERM, Operation not permitted'), { code: 'EPERM' });
  }

  #ownPath(path: string): string {
    return this.#place === null ? path : withoutAlias(resolve(path), this.#place);
  }

  #permission(files: ImageFiles, path: string, use: FileUse): Permission {
    if (/^\/(?:dev|proc)\//.test(path)) return true;
    if (use === 'write') return this.#mayWrite(files, path);
    const entry = files.entryAt(path);
    const isCertain = entry !== null && entry.origin !== 'build';
    if (use === 'attributes' && isCertain) return entry.uid === this.#user.uid || (entry.doubtedAt ?? false);
    if (use === 'attributes') return this.#mayWrite(files, path);
    // The image has this folder, although the container has not shown it.
    return (use === 'create' && isCertain && entry.isFolder) || this.#mayWrite(files, folderName(path));
  }

  /** What the image lacks is the container's own, if it could create that. The output of a build can be either. */
  #mayWrite(files: ImageFiles, path: string): Permission {
    const entry = files.entryAt(path);
    if (entry !== null && this.#isWritable(entry)) return true;
    const mayBeOwn = entry === null || (entry.origin === 'build' && !path.endsWith('/node_modules'));
    return (mayBeOwn && path !== '/' && this.#mayWrite(files, folderName(path))) || (entry?.doubtedAt ?? false);
  }

  #isWritable({ uid, gid, mode }: ImageEntry): boolean {
    const user = this.#user;
    const bit = uid === user.uid ? 0o200 : gid === user.gid || user.groups.includes(gid) ? 0o020 : 0o002;
    return (mode & bit) !== 0;
  }
}
