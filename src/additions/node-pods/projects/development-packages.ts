/**
 * Finds the installed packages that only the devDependencies of a project lead to. An image that is built with
 * `npm ci --omit=dev` lacks these.
 */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { versionOf } from '../../../platform/io/user-modules/project.ts';
import { packageFolder } from '../../../platform/system/library-files.ts';
import { installed } from './package-checks.ts';
import { type Manifest, manifestIn, readIfFile } from './project-view.ts';

/** Each start of a container asks again. */
const known = new Map<string, { readonly version: string; readonly folders: readonly string[] }>();

/**
 * Returns their folders, without links. `projects` are the folders that can have a package.json, and `named` the
 * packages that the image gets nevertheless.
 */
export function developmentPackages(projects: readonly string[], named: readonly string[]): readonly string[] {
  const key = JSON.stringify([projects, named]);
  const version = projects
    .flatMap((folder) => ['package.json', 'node_modules'].map((name) => versionOf(join(folder, name))))
    .join();
  const found = known.get(key);
  if (found?.version === version) return found.folders;
  const roots = projects.flatMap((folder) => [folder, ...workspacesOf(folder)]);
  // A container runs the code of Threemaster and of its dependencies, too.
  const kept = reachedFrom([...roots, packageFolder(), ...roots.flatMap((root) => foldersOf(named, root))]);
  const direct = roots.flatMap((root) => foldersOf(Object.keys(manifestOf(root).devDependencies ?? {}), root));
  const folders = [...reachedFrom(direct, kept)];
  known.set(key, { version, folders });
  return folders;
}

function reachedFrom(roots: readonly string[], skipped: ReadonlySet<string> = new Set()): ReadonlySet<string> {
  const reached = new Set(roots.filter((folder) => !skipped.has(folder)));
  // The loop also visits the folders that it adds.
  for (const folder of reached) {
    const { dependencies, optionalDependencies, peerDependencies } = manifestOf(folder);
    const names = Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies });
    // The optional peers of Threemaster, such as Vitest, are for tests.
    const needed = folder === packageFolder() ? Object.keys(dependencies ?? {}) : names;
    for (const next of foldersOf(needed, folder)) if (!skipped.has(next)) reached.add(next);
  }
  return reached;
}

function foldersOf(names: readonly string[], from: string): readonly string[] {
  return names.flatMap((name) => installed(name, from) ?? []).map((path) => realpathSync(path));
}

/** The members of a workspace share the packages of its root. */
function workspacesOf(root: string): readonly string[] {
  const { workspaces = [] } = manifestOf(root);
  const patterns = 'packages' in workspaces ? workspaces.packages : workspaces;
  const inFolder = (folder: string, part: string): readonly string[] =>
    part.includes('*')
      ? readdirSync(folder, { withFileTypes: true }).flatMap((each) =>
          each.isDirectory() ? join(folder, each.name) : [],
        )
      : [join(folder, part)].filter(existsSync);
  return Array.from(patterns).flatMap((pattern) =>
    pattern
      .split('/')
      .reduce<readonly string[]>((folders, part) => folders.flatMap((folder) => inFolder(folder, part)), [root]),
  );
}

function manifestOf(folder: string): Manifest {
  return manifestIn(folder, readIfFile) ?? {};
}
