/**
 * Reads the `package.json` and `tsconfig.json` that apply to a user's file, for our module loader: whether the file is
 * an ES module, its compiler options and its path aliases. Results are cached until those files change.
 */
import { readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { TsConfigJsonResolved } from 'get-tsconfig';
import { utf8Text } from '../../../base/bytes.ts';
import { asLoader } from '../../nodejs/loader-reads.ts';
import { libraries } from './libraries.ts';

interface Tsconfig {
  readonly version: string;
  readonly optionsFor: (path: string) => object | undefined;
  readonly aliasesOf: (specifier: string) => readonly string[];
}

interface Manifest {
  readonly type?: unknown;
  readonly threemaster?: { readonly sharedPackages?: unknown };
}

const tsconfigs = new Map<string, Tsconfig>();
const manifests = new Map<string, { readonly version: string; readonly manifest: Manifest }>();

/** Returns a string that changes whenever the file does. */
export const versionOf = asLoader((path: string): string => {
  const stats = statSync(path, { throwIfNoEntry: false });
  return `${stats?.ctimeMs} ${stats?.size}`;
});

/** Returns whether the extension of a file, or else the `type` of its package, makes it an ES module. */
export const isEsModule = asLoader((path: string): boolean => {
  if (/\.[cm][jt]s$/.test(path)) return /\.m[jt]s$/.test(path);
  const manifest = manifestOf(dirname(path));
  return manifest !== undefined && /\.[jt]sx?$/.test(path) && readManifest(manifest).type === 'module';
});

/** Returns the packages that the project of a file exempts from being loaded anew in each simulation. */
export function sharedPackagesOf(path: string): readonly string[] {
  const [project = ''] = dirname(path).split(/[/\\]node_modules(?![^/\\])/);
  const manifest = manifestOf(project);
  const names = (manifest === undefined ? undefined : readManifest(manifest).threemaster?.sharedPackages) ?? [];
  if (Array.isArray(names) && names.every((name) => typeof name === 'string')) return names;
  throw new TypeError(
    `threemaster.sharedPackages in ${manifest} must be a list of package names, such as ["typescript"], but is ${JSON.stringify(names)}`,
  );
}

/** Returns the first `tsconfig.json` that includes a file, with all that it extends. */
export const tsconfigFor = asLoader((path: string): object | undefined => {
  return tsconfigFiles(path)
    .map((file) => readTsconfig(file).optionsFor(path))
    .find((options) => options !== undefined);
});

/** Returns the places to which `paths` and `baseUrl` can lead a specifier. */
export function aliasesOf(specifier: string, importer: string): readonly string[] {
  return tsconfigFiles(importer).flatMap((file) => readTsconfig(file).aliasesOf(specifier));
}

/** Returns the files that decide how a file is compiled. */
export const settingsOf = asLoader((path: string): readonly string[] => {
  return [...tsconfigFiles(path), manifestOf(dirname(path))].filter((file) => file !== undefined);
});

/**
 * Returns the tsconfig.json files to try, in order. tsx reads only that of the working directory. The one nearest to
 * the file is tried first, so that a program also works when it is started from another folder.
 */
function tsconfigFiles(path: string): readonly string[] {
  const { findTsconfig } = libraries();
  const chosen = process.env['TSX_TSCONFIG_PATH'];
  const files = [chosen ? resolve(chosen) : undefined, findTsconfig(dirname(path)), findTsconfig(process.cwd())];
  return [...new Set(files)].filter((file) => file !== undefined);
}

function readTsconfig(path: string): Tsconfig {
  const version = versionOf(path);
  const known = tsconfigs.get(path);
  if (known?.version === version) return known;
  const { createFilesMatcher, createPathsMatcher } = libraries();
  const parsed = { path, config: parseOrIgnore(path) };
  const tsconfig = {
    version,
    optionsFor: createFilesMatcher(parsed),
    aliasesOf: createPathsMatcher(parsed) ?? (() => []),
  };
  tsconfigs.set(path, tsconfig);
  return tsconfig;
}

/** Like tsx, ignores a file that cannot be read, such as one that extends a package which production does not have. */
function parseOrIgnore(path: string): TsConfigJsonResolved {
  const { parseTsconfig } = libraries();
  try {
    return parseTsconfig(path);
  } catch {
    return {};
  }
}

function manifestOf(folder: string): string | undefined {
  const path = join(folder, 'package.json');
  if (statSync(path, { throwIfNoEntry: false }) !== undefined) return path;
  return dirname(folder) === folder ? undefined : manifestOf(dirname(folder));
}

function readManifest(path: string): Manifest {
  const version = versionOf(path);
  const known = manifests.get(path);
  if (known?.version === version) return known.manifest;
  const manifest: Manifest = JSON.parse(readText(path));
  manifests.set(path, { version, manifest });
  return manifest;
}

/** Reads a file as Node.js reads a module: as UTF-8 without its byte order mark, and never refusing a byte. */
export const readText = asLoader((path: string): string => {
  return utf8Text(readFileSync(path));
});
