/** A plugin of esbuild that tells the files of the user from packages. `__host` is defined in instantiate.ts. */
import { readFile } from 'node:fs/promises';
import { createRequire, isBuiltin } from 'node:module';
import { isAbsolute, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { OnResolveArgs, OnResolveResult, Plugin, PluginBuild } from 'esbuild';
import { isLibraryFile } from './library-files.ts';

interface Listener {
  readonly onFile: (path: string) => void;
  readonly onPackage: (url: string) => void;
}

/** The variables that differ for each file, and their replacements. */
export const fileVariables: Readonly<Record<string, string>> = {
  'import.meta': '__meta',
  __dirname: '__meta.dirname',
  __filename: '__meta.filename',
};

export function userFiles({ onFile, onPackage }: Listener): Plugin {
  return {
    name: 'user-files',
    setup(build) {
      build.onResolve({ filter: /^/, namespace: 'package' }, ({ importer }) => ({ path: importer, namespace: 'host' }));
      build.onResolve({ filter: /^/ }, (imported) => resolveImport(build, imported));
      build.onLoad({ filter: /^/, namespace: 'file' }, async ({ path }) => {
        onFile(path);
        if (!/\.[cm]?[jt]sx?$/.test(path)) return null;
        return { contents: withFileVariables(path, await readFile(path, 'utf8')), loader: 'default' };
      });
      // The exports of a package are known only at run time, and esbuild allows that only for CommonJS.
      build.onLoad({ filter: /^/, namespace: 'host' }, ({ path }) => ({
        contents: `module.exports = ${ofHost(path)}`,
      }));
      build.onLoad({ filter: /^/, namespace: 'package' }, ({ path }) => {
        onPackage(path);
        return { contents: `export * from 'host'; export default ${ofHost(path)}.default` };
      });
    },
  };
}

function ofHost(url: string): string {
  return `__host.packages.get(${JSON.stringify(url)})`;
}

/** Resolves with null to leave the import to esbuild. */
async function resolveImport(build: PluginBuild, imported: OnResolveArgs): Promise<OnResolveResult | null> {
  const { kind, importer, resolveDir, pluginData } = imported;
  if (pluginData === 'nested' || imported.path.startsWith('data:')) return null;
  const specifier = imported.path.startsWith('file:') ? fileURLToPath(imported.path) : imported.path;
  const asPackage = (path: string): OnResolveResult =>
    kind.startsWith('require')
      ? { path, external: true }
      : { path: isBuiltin(path) ? path : pathToFileURL(path).href, namespace: 'package' };
  if (isBuiltin(specifier)) return asPackage(specifier);
  // The `paths` of a tsconfig.json must not lead to a second copy of this package.
  if (/^threemaster(\/|$)/.test(specifier))
    return asPackage(createRequire(join(resolveDir || process.cwd(), 'module')).resolve(specifier));
  const { path, errors } = await build.resolve(specifier, { kind, importer, resolveDir, pluginData: 'nested' });
  if (errors.length > 0) return kind === 'import-statement' ? null : { path: specifier, external: true };
  // A linked package is outside of node_modules, but has a name.
  const isNamed = !isAbsolute(specifier) && !/^([.#~]|@\/)/.test(specifier);
  const isPackage = /\.[cm]?js$/.test(path) && (isNamed || isLibraryFile(path));
  return isPackage || path.endsWith('.node') ? asPackage(path) : { path };
}

/** Keeps the numbers of all lines. */
function withFileVariables(path: string, source: string): string {
  if (!Object.keys(fileVariables).some((name) => source.includes(name))) return source;
  return `var __meta = __host.metaOf(${JSON.stringify(path)});${source.replace(/^#!/, '//')}`;
}
