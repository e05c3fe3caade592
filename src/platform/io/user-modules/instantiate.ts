/** Runs a compiled module of the user. */
import { createRequire, isBuiltin } from 'node:module';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { constants, runInThisContext } from 'node:vm';
import { must } from '../../../base/assert.ts';
import type { CompiledModule, ModuleScript } from '../../../runtime/ports/modules-port.ts';
import { loadModule } from '../load-module.ts';
import { mapStackTraces } from './source-maps.ts';

type Exports = Readonly<Record<string, unknown>>;

/** What a script knows as `__host`. */
interface ScriptHost {
  readonly packages: ReadonlyMap<string, unknown>;
  readonly metaOf: (path: string) => object;
  exported: Exports;
}

type Start = (host: ScriptHost, require: NodeJS.Require) => Promise<void>;

const starts = new Map<string, Start>();
const packages = new Map<string, unknown>();

/** Resolves with the exports of a new instance, in which all the user's modules have new variables. */
export async function instantiateModule(module: CompiledModule): Promise<Exports> {
  const script = must(module.script, 'Node.js compiles all modules');
  for (const url of script.packages) if (!packages.has(url)) packages.set(url, await loadModule(url));
  mapStackTraces(script);
  const host: ScriptHost = { packages, metaOf, exported: {} };
  await startOf(script)(host, createRequire(script.name));
  return host.exported;
}

function startOf({ name, code }: ModuleScript): Start {
  const options = { filename: name, importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER };
  const start = starts.get(name) ?? (runInThisContext(code, options) as Start);
  starts.set(name, start);
  return start;
}

/** Returns the `import.meta` of a file. */
function metaOf(filename: string): object {
  const url = pathToFileURL(filename).href;
  const resolve = (specifier: string): string => {
    if (/^[./]|:/.test(specifier)) return new URL(specifier, url).href;
    return isBuiltin(specifier) ? `node:${specifier}` : pathToFileURL(createRequire(url).resolve(specifier)).href;
  };
  return { url, filename, dirname: dirname(filename), resolve };
}
