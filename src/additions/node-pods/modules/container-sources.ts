/**
 * Lets the module loader of a simulated process load the files that exist only in its simulated `node:fs`, such as
 * those of a ConfigMap. These are called its own files; all others come from the real machine.
 */

import { isBuiltin } from 'node:module';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Resolver } from '../../../kubernetes/ports/container-thread.ts';
import { compileSource } from '../../../platform/io/user-modules/compile-file.ts';
import { transformSync } from '../../../platform/io/user-modules/esbuild.ts';
import type { Files, Parent } from '../../../platform/io/user-modules/module-files.ts';
import { pathOf } from '../../../platform/io/user-modules/module-url.ts';
import { notFound, resolveLink } from '../../../platform/io/user-modules/resolve.ts';
import { foldersAround } from '../../../platform/nodejs/project-paths.ts';
import type { CompiledFile, Link, StaticImport } from '../../../runtime/ports/modules-port.ts';
import { checkStrippable, plainNodeError } from './exact-imports.ts';
import { type ImportError, omittedPackageError } from './import-error.ts';

/** The files of a container. Its own ones are those of its volumes, and those that it has written. */
export interface ContainerDisk {
  workingDirectory(): string;
  /** Returns the path without links of the own file that `require` finds at a path, or null. */
  ownModuleAt(path: string): string | null;
  /** Returns where a path is on the machine, or null if a volume hides that. */
  machinePathOf(path: string): string | null;
  /** Returns the name of the package around a file URL if the image lacks that package, or else null. */
  omittedPackageOf(url: string): string | null;
  read(path: string): string;
  /** Shows `node:fs` a file that the loader has found, or its whole package. */
  reveal(path: string, isInPackage: boolean): void;
}

type Kind = 'import' | 'require';

const relativeForm = /^\.\.?(?:[/\\]|$)/;
const compiledMax = 256;
/** By URL and source. Each restart of a pod loads the same files again. */
const compiled = new Map<string, CompiledFile>();

export class ContainerSources {
  readonly #disk: ContainerDisk;
  readonly #resolverOf: (kind: Kind) => Resolver;
  /** The URLs of the own files that have been found. */
  readonly #own = new Set<string>();
  /** By URL. `node:fs` sees a file that was found by its path only once it is loaded. */
  readonly #resolved = new Map<string, Link>();

  /** `resolverOf` returns what would find the files in the real image. */
  constructor(disk: ContainerDisk, resolverOf: (kind: Kind) => Resolver) {
    this.#resolverOf = resolverOf;
    this.#disk = disk;
  }

  /** Returns the link to an own file, or null. */
  ownLink(specifier: string, path: string): Link | null {
    const found = this.#disk.ownModuleAt(path);
    if (found === null) return null;
    const url = pathToFileURL(found).href + (/\?.*/.exec(specifier)?.[0] ?? '');
    this.#own.add(url);
    return { specifier, loader: found.endsWith('.node') ? 'require' : 'own', url };
  }

  /** Returns files of the machine as the container sees them. */
  over(files: Files): Files {
    return {
      resolve: (specifier, parent, kind) => {
        const link = this.#moved(specifier, parent, kind) ?? files.resolve(specifier, parent, kind);
        const error = this.#errorOf(link, parent, kind);
        if (error !== null) throw error;
        const isPath = isAbsolute(specifier) || /^file:|(?:^|[/\\])\.\.?(?:[/\\]|$)/.test(specifier);
        if (isPath) this.#resolved.set(link.url, link);
        return isPath ? link : this.#revealed(link);
      },
      prepare: (url) => (this.#own.has(url) ? undefined : files.prepare(url)),
      file: (url) => {
        const file = this.#own.has(url) ? this.#compile(url) : files.file(url);
        if (url.endsWith('ts') && !this.#own.has(url)) checkStrippable(url, this.#resolverOf('require'));
        const link = this.#resolved.get(url);
        if (link !== undefined) this.#revealed(link);
        return this.#relinked(file);
      },
    };
  }

  /** Returns null if the specifier means the same as on the machine. */
  #moved(specifier: string, parent: Parent, kind: Kind): Link | null {
    const isOwn = this.#own.has(parent.url);
    const isRelative = relativeForm.test(specifier);
    if (isRelative && !isOwn && parent.url.includes('/node_modules/')) return null;
    if (!isRelative && !isAbsolute(specifier) && !specifier.startsWith('file:'))
      return isOwn ? this.#inOwnPackages(specifier, parent) : null;
    const [name = '', query = ''] = specifier.split(/(?=\?)/);
    const path = name.startsWith('file:') ? fileURLToPath(name) : resolve(dirname(pathOf(parent.url)), name);
    const own = this.ownLink(specifier, path);
    if (own !== null) return own;
    const onMachine = this.#disk.machinePathOf(path);
    if (onMachine === null) throw notFound(specifier, parent.url, kind);
    return onMachine === path ? null : { ...resolveLink(onMachine + query, parent.url, kind), specifier };
  }

  #inOwnPackages(specifier: string, { url }: Parent): Link | null {
    if (isBuiltin(specifier)) return null;
    const paths = foldersAround(dirname(pathOf(url))).map((folder) => join(folder, 'node_modules', specifier));
    return paths.reduce<Link | null>((found, path) => found ?? this.ownLink(specifier, path), null);
  }

  #relinked(file: CompiledFile): CompiledFile {
    const imports = file.imports.map((link): StaticImport => {
      const moved = this.#moved(link.specifier, file, 'import');
      const found = moved === null ? link : { names: link.names, exportsAll: link.exportsAll, ...moved };
      const error = this.#errorOf(found, file, 'import');
      return error === null
        ? this.#revealed(found)
        : { ...found, problem: { message: error.message, code: error.code } };
    });
    return imports.every((link, index) => link === file.imports[index]) ? file : { ...file, imports };
  }

  /** Returns the error with which the image would refuse an import that our loader has resolved. */
  #errorOf(link: Link, parent: Parent, kind: Kind): ImportError | null {
    const omitted = link.url.startsWith('file:') ? this.#disk.omittedPackageOf(link.url) : null;
    if (omitted !== null) return omittedPackageError(omitted, pathOf(parent.url), kind);
    return parent.url.includes('/node_modules/')
      ? null
      : plainNodeError(link, parent.url, kind, this.#resolverOf(kind));
  }

  #revealed<Found extends Link>(link: Found): Found {
    const { url, isPerSimulation } = link;
    if (url.startsWith('file:') && !url.includes('/node_modules/') && !this.#own.has(url))
      this.#disk.reveal(fileURLToPath(url), isPerSimulation === true);
    return link;
  }

  #compile(url: string): CompiledFile {
    return compiledSource(url, this.#disk.read(pathOf(url)));
  }
}

export function compiledSource(url: string, source: string): CompiledFile {
  const key = `${url} ${source}`;
  const file = compiled.get(key) ?? transformSync(compileSource(url, source));
  if (compiled.size >= compiledMax) compiled.clear();
  compiled.set(key, file);
  return file;
}
