/**
 * Finds the installed packages of a project that its image lacks or may lack, such as those that only the
 * devDependencies lead to after `npm ci --omit=dev`.
 */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { readYaml } from '../../../kubernetes/api/yaml/yaml-text.ts';
import { versionOf } from '../../../platform/io/user-modules/project.ts';
import { asShellPath, isWithin } from '../../../platform/nodejs/project-paths.ts';
import { packageFolder } from '../../../platform/system/library-files.ts';
import type { DockerfileImage } from '../../containers/images/dockerfile-image.ts';
import { amounts, packagesOf } from '../../containers/images/omitted-packages.ts';
import { matchesPattern } from '../../shell/interpreter/pattern.ts';
import { installed } from './package-checks.ts';
import { type Manifest, manifestIn, readIfFile } from './project-view.ts';

export interface DoubtedPackages {
  /** The line of the Dockerfile that leaves open whether the image has them. */
  readonly line: number;
  readonly folders: readonly string[];
  /** True if the image has only their bins. */
  readonly isGlobal: boolean;
}

/** Each start of a container asks again. */
const known = new Map<string, { readonly version: string; readonly folders: readonly string[] }>();

/** Returns their folders, without links. `projects` are the folders that can have a package.json. */
export function lackedPackages(
  image: DockerfileImage,
  context: string,
  projects: readonly string[],
  dockerignore: string,
): { readonly missing: readonly string[]; readonly doubted: readonly DoubtedPackages[] } {
  const roots = projects.flatMap((folder) => [folder, ...workspacesOf(folder)]);
  const { least, most, line, named, global } = packagesOf(image, {
    dockerignore,
    projects: roots.filter((root) => isWithin(root, context)).map((root) => `/${asShellPath(relative(context, root))}`),
    read: (source) => readIfFile(join(context, source)),
    exists: (source) => existsSync(join(context, source)),
  });
  const all = [...named, ...global.keys()];
  const missing = packagesBeyond(most, roots, all);
  const open = least === most ? [] : packagesBeyond(least, roots, all).filter((folder) => !missing.includes(folder));
  const notLocal = global.size === 0 ? [] : packagesBeyond(least, roots, named);
  const ofGlobals = Array.from(global, ([name, at]) => {
    const folders = roots.flatMap((root) => foldersOf([name], root)).filter((folder) => notLocal.includes(folder));
    return { line: at, folders, isGlobal: true };
  });
  const doubted = [{ line, folders: open, isGlobal: false }, ...ofGlobals];
  return { missing, doubted: doubted.filter(({ folders }) => folders.length > 0) };
}

/** Returns the declared packages that are no part of an amount, unless those in `named` lead to them. */
function packagesBeyond(amount: number, roots: readonly string[], named: readonly string[]): readonly string[] {
  if (amount === amounts.all) return [];
  const key = JSON.stringify([amount, roots, named]);
  const version = roots
    .flatMap((folder) => ['package.json', 'node_modules'].map((name) => versionOf(join(folder, name))))
    .join();
  const found = known.get(key);
  if (found?.version === version) return found.folders;
  // A container runs the code of Threemaster and of its dependencies, too.
  const given = [packageFolder(), ...roots.flatMap((root) => foldersOf(named, root))];
  const kept = reachedFrom(amount === amounts.production ? [...roots, ...given] : given);
  const direct = roots.flatMap((root) => foldersOf(Object.keys(manifestOf(root).devDependencies ?? {}), root));
  const folders = [...reachedFrom([...roots, ...direct], kept)].filter((folder) => !roots.includes(folder));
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
  const patterns = [...('packages' in workspaces ? workspaces.packages : workspaces), ...pnpmWorkspacesOf(root)];
  return patterns.flatMap((pattern) =>
    pattern
      .split('/')
      .reduce<readonly string[]>((folders, part) => folders.flatMap((folder) => foldersNamed(part, folder)), [root]),
  );
}

function pnpmWorkspacesOf(root: string): readonly string[] {
  const text = readIfFile(join(root, 'pnpm-workspace.yaml'));
  const read = text === null ? null : readYaml(text);
  const { packages } = ((read?.type === 'read' ? read.value : null) ?? {}) as { readonly packages?: unknown };
  return Array.isArray(packages) ? packages.map(String) : [];
}

function foldersNamed(pattern: string, folder: string): readonly string[] {
  if (!pattern.includes('*')) return [join(folder, pattern)].filter(existsSync);
  const inner = readdirSync(folder, { withFileTypes: true })
    .filter(
      (each) => each.isDirectory() && !/^(?:\.|node_modules$)/.test(each.name) && matchesPattern(each.name, pattern),
    )
    .map(({ name }) => join(folder, name));
  return pattern === '**' ? [folder, ...inner.flatMap((each) => foldersNamed(pattern, each))] : inner;
}

function manifestOf(folder: string): Manifest {
  return manifestIn(folder, readIfFile) ?? {};
}
