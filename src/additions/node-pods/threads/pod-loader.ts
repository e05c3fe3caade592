/** Lets `require` and `import` in the thread of a container find the same files as `node:fs`. */

import Module from 'node:module';
import { dirname, isAbsolute, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import { type InternalModule, requireInternals } from '../../../platform/nodejs/internals.ts';
import { asLoader } from '../../../platform/nodejs/loader-reads.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import { omittedPackageError } from '../modules/import-error.ts';
import { omittedPackageOf } from '../projects/omitted-paths.ts';
import type { PodPaths } from './pod-paths.ts';

const relativeForm = /^\.\.?(?:[/\\]|$)/;

export function loadFromVolumes(paths: PodPaths, place: ProjectPlace | null): void {
  const refuseOmitted = (file: string, importer: string, kind: 'import' | 'require'): string => {
    const name = place === null ? null : omittedPackageOf(file, place);
    if (name !== null) throw omittedPackageError(name, importer, kind);
    return file;
  };
  const internal = requireInternals('module loaders') as InternalModule;
  const resolveFilename = asLoader(internal._resolveFilename.bind(Module));
  /** A module in a volume finds the packages around its mount paths. */
  const packagesOf = (file: string): readonly string[] =>
    [paths.showModule(file), ...paths.mountedAt(file)]
      .flatMap((path) => internal._nodeModulePaths(dirname(path)))
      .map((folder) => paths.findModule(folder));
  replace(Module as unknown as InternalModule, '_resolveFilename', (request, parent, isMain, options) => {
    const from = options?.paths?.[0] ?? (parent?.filename ? dirname(paths.showModule(parent.filename)) : '.');
    const isPath = isAbsolute(request) || relativeForm.test(request);
    const path = isPath ? resolve(from, request) : request;
    const host = isPath ? paths.findModule(path) : path;
    const isMoved = Boolean(parent?.filename) && paths.showModule(parent?.filename ?? '') !== parent?.filename;
    const end = /[\\/]$/.test(request) ? sep : '';
    const asked = isPath && (isMoved || host !== path) ? host + end : request;
    const folders = options?.paths?.map((folder) => paths.findModule(folder));
    const requirer =
      isMoved && !isPath
        ? Object.create(parent ?? null, { paths: { value: packagesOf(parent?.filename ?? '') } })
        : parent;
    const found = resolveFilename(asked, requirer, isMain, folders ? { ...options, paths: folders } : options);
    return refuseOmitted(found, parent?.filename ?? from, 'require');
  });
  Module.registerHooks({
    resolve(specifier, context, next) {
      if ([...context.conditions].includes('require') || !context.parentURL?.startsWith('file:'))
        return next(specifier, context);
      const parentURL = moved(new URL(context.parentURL), (path) => paths.showModule(path));
      const findModule = (path: string): string => paths.findModule(path);
      const found = /^(?:\.{0,2}\/|file:)/.test(specifier)
        ? asLoader(next)(moved(new URL(specifier, parentURL), findModule), context)
        : asLoader(next)(specifier, { ...context, parentURL });
      if (found.url.startsWith('file:'))
        paths.addModule(refuseOmitted(fileURLToPath(found.url), fileURLToPath(parentURL), 'import'));
      return found;
    },
  });
}

function moved(url: URL, move: (path: string) => string): string {
  const path = fileURLToPath(url);
  const other = move(path);
  return other === path ? url.href : pathToFileURL(other).href + url.search + url.hash;
}
