/** Decides as which user a `worker` container runs, from the USER of its Dockerfile and its security context. */
import { nonRootProblem, type PodUser } from '../../../kubernetes/ports/image-facts.ts';
import { userNamed } from '../../containers/images/image-accounts.ts';
import { findImage } from '../../containers/programs/images.ts';
import { isBuildable, type OpenProject, openDockerfileProject } from './dockerfile-project.ts';
import type { ContainerCommand } from './project-place.ts';

/** Throws an error with a message for users. */
export function userOf({ project, config }: OpenProject, { privileges = {} }: ContainerCommand): PodUser {
  const { uid, gid, additionalGids = [], hasOwnGroupsOnly } = privileges;
  const { facts } = project.place;
  if (facts === undefined) return { uid: uid ?? 0, gid: gid ?? 0, groups: additionalGids };
  const name = String(uid ?? config?.user ?? '');
  const user = userNamed(facts.accounts, name);
  if (user === null)
    throw new Error(`unable to find user ${name}: no matching entries in passwd file: add it in ${facts.file}`);
  return { ...user, gid: gid ?? user.gid, groups: [...(hasOwnGroupsOnly ? [] : user.groups), ...additionalGids] };
}

/**
 * Returns why the kubelet refuses an image under `runAsNonRoot` without `runAsUser`. Returns null if it does not, or if
 * the user of the image is not known.
 */
export function rootProblemOf(image: string, images: Readonly<Record<string, string>>): string | null {
  const found = findImage(image, images);
  if (found.type === 'unknown') return null;
  if (found.type !== 'module') {
    const isOfficial =
      found.note !== '' && (found.type === 'node' || /^(?:shell|server|nginx|httpd)$/.test(found.name));
    return isOfficial ? nonRootProblem('') : null;
  }
  if (!isBuildable(found.url)) return null;
  const { config, project } = openDockerfileProject(found.url, '', []);
  const user = config?.user ?? '';
  return project.place.facts === undefined || (user === '' && project.place.facts.hasUnknownBase)
    ? null
    : nonRootProblem(user);
}

/** Throws what `rootProblemOf` returns. */
export function verifyNonRoot(image: string | undefined, images: Readonly<Record<string, string>>): void {
  const problem = image === undefined ? null : rootProblemOf(image, images);
  if (problem !== null) throw new Error(problem);
}
