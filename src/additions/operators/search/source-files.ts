/**
 * Finds the files that can be the code of an operator or of its scenario, in any language, so that search-file.ts can
 * tell whether saved results are still valid. It errs towards too many, because a change in one of them only makes a
 * continued search run its faults again.
 */

import { readdirSync, readFileSync, type Stats, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, dirname, isAbsolute, join, resolve } from 'node:path';
import { searchPath } from '../../../platform/system/processes.ts';
import type { ScenarioCommand } from '../program-options.ts';

const source =
  /\.(?:[cm]?[jt]sx?|py|rb|go|rs|java|kt|scala|groovy|cs|php|pl|pm|lua|exs?|sh|bash|ps1|jar|dll|wasm|lock|sum|mod)$|(?:^|[/\\])(?:package-lock\.json|pnpm-lock\.yaml|requirements\.txt|pom\.xml)$/;
const configuration = /\.(?:json|ya?ml|toml|ini|conf|cfg|properties|env|tpl|tmpl|j2)$/;
const dependencies = /^(?:\..*|node_modules|__pycache__|venv|site-packages|vendor)$/;
const literal = /['"`]([^'"`\s]{1,200})(?=['"`])/g;
const imported = /(?:from|import|require)[\s(]*['"]([^'"\s]+)['"]/g;
/** The working directory can be the root of the machine. */
const entriesMax = 20_000;
const filesMax = 5_000;
const scriptBytesMax = 4 * 1024 * 1024;

/**
 * Returns absolute paths: the executables and files that the commands name, what these import or name in turn, and the
 * source files in their folders and in the working directory.
 */
export function sourceFiles(commands: readonly ScenarioCommand[]): readonly string[] {
  const lines = commands.map((command) => [command].flat().flatMap((word) => [word, ...word.split(/[\s='"`;|&()]+/)]));
  const named = lines.flat().flatMap((word) => (word === '' ? [] : [resolve(word)]));
  const files = new Set([
    ...commands.flatMap((command) => executableOf(typeof command === 'string' ? command.split(/\s/) : command)),
    ...named.filter((path) => isFile(path) && (isCode(path) || ((statsOf(path)?.mode ?? 0) & 0o100) > 0)),
  ]);
  const scripts = [...files].filter((path) => source.test(path));
  for (const file of files) if (files.size < filesMax) for (const path of referencesOf(file)) files.add(path);
  const libraries = (process.env['PYTHONPATH'] ?? '').split(delimiter).map((path) => resolve(path));
  const folders = [...scripts.map(dirname), process.cwd(), ...libraries];
  // `/` and the like are more often a part of a script than a folder with code.
  const given = named.filter((path) => dirname(path) !== path && statsOf(path)?.isDirectory());
  return [...new Set([...files, ...sourcesIn([...folders, ...given])])];
}

function executableOf([name = '']: readonly string[]): readonly string[] {
  const folders = isAbsolute(name) || /[/\\]/.test(name) ? ['.'] : searchPath().split(delimiter);
  return folders
    .map((folder) => resolve(folder, name))
    .filter(isFile)
    .slice(0, 1);
}

function referencesOf(file: string): readonly string[] {
  const text =
    (statsOf(file)?.size ?? Infinity) > scriptBytesMax ? '' : (orNull(() => readFileSync(file, 'utf8')) ?? '');
  const paths = Array.from(text.matchAll(literal), ([, path = '']) => path).filter(isCode);
  const modules = Array.from(text.matchAll(imported), ([, name = '']) =>
    orNull(() => createRequire(file).resolve(name)),
  );
  return [
    ...paths.flatMap((path) => [resolve(dirname(file), path), resolve(path)]),
    ...modules.flatMap((path) => (path !== null && isAbsolute(path) ? [path] : [])),
  ].filter(isFile);
}

/** Reads the upper levels first. */
function sourcesIn(roots: readonly string[]): readonly string[] {
  const folders = new Set(roots);
  const files: string[] = [];
  let entryCount = 0;
  for (const folder of folders) {
    if (entryCount > entriesMax || files.length > filesMax) break;
    for (const entry of orNull(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
      const path = join(folder, entry.name);
      entryCount += 1;
      if (entry.isDirectory() && !dependencies.test(entry.name)) folders.add(path);
      else if (source.test(path) && isFile(path)) files.push(path);
    }
  }
  return files;
}

function isCode(path: string): boolean {
  return source.test(path) || configuration.test(path);
}

function isFile(path: string): boolean {
  return statsOf(path)?.isFile() === true;
}

function statsOf(path: string): Stats | null {
  return orNull(() => statSync(path));
}

export function orNull<Result>(read: () => Result): Result | null {
  try {
    return read();
  } catch {
    return null;
  }
}
