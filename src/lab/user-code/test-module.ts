/**
 * Loads a user's test from an ES module whose default export has the options. Options that contain functions cannot be
 * sent to a worker thread or saved in a failure file, so the lab passes the module's path instead.
 */

import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { composeProblem } from '../../cluster/options/manifest.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { compileModule } from '../../platform/io/user-modules/compile.ts';
import { instantiateModule } from '../../platform/io/user-modules/instantiate.ts';
import { scopes } from '../../platform/nodejs/scopes/scope.ts';
import { enterSimulation } from '../../platform/nodejs/scopes/simulated-globals.ts';
import { containTests, runContained } from './stray-errors.ts';

export interface TestModule {
  /** An ES module whose default export has the options: a path, or a `file:` URL. */
  readonly module: string | URL;
}

/** How the options of one kind of test look. */
export interface ModuleForm {
  /** Each such test has one of these options. */
  readonly needed: readonly string[];
  readonly example: string;
}

export function pathOfModule(module: string | URL): string {
  return module instanceof URL || module.startsWith('file:') ? fileURLToPath(module) : resolve(module);
}

/** Adds the options of a module to the given ones, which take precedence. Rejects with ClusterOptionsError. */
export async function withModule<Options>(
  module: string | URL | null | undefined,
  { module: _module, ...own }: object & { readonly module?: unknown },
  form: ModuleForm,
): Promise<Options> {
  return { ...(module ? await importOptions<object>(module, form) : {}), ...own } as Options;
}

/** Resolves with the default export of a new instance of the module. Rejects with ClusterOptionsError. */
export async function importOptions<Options>(module: string | URL, { needed, example }: ModuleForm): Promise<Options> {
  const path = pathOfModule(module);
  if (/\.ya?ml$/.test(path)) throw new ClusterOptionsError(`${path}: ${yamlProblem(path, example)}`);
  let exported: { readonly default?: unknown };
  const release = containTests();
  // Shared packages keep the globals that they find, so these must be ready for a later simulation.
  const leave = enterSimulation();
  try {
    const compiled = await compileModule(pathToFileURL(path).href);
    const load = () => instantiateModule(compiled);
    // Without a scope, the module is only inspected. Each run loads it again, and reports its errors.
    exported = (await (scopes.getStore() === undefined ? runContained(() => {}, load) : load())).exports;
  } catch (cause) {
    throw new ClusterOptionsError(
      `${path} cannot be imported: ${(cause as Error | undefined)?.message ?? inspect(cause)}`,
    );
  } finally {
    leave();
    release();
  }
  const { default: options } = exported;
  if (typeof options === 'object' && options !== null && needed.some((name) => name in options)) {
    const stray = ['check', 'invariants'].find((name) => name in exported && !(name in options));
    if (stray === undefined) return options as Options;
    throw new ClusterOptionsError(
      `${path} exports ${stray} beside its test, where it would never run: add it to the default export, or rename it`,
    );
  }
  const problem = options === undefined ? 'has no default export' : 'has a default export that is not a test';
  throw new ClusterOptionsError(`${path} ${problem}: it must export the options of a test, such as ${example}`);
}

function yamlProblem(path: string, example: string): string {
  const wanted = `a test is a JavaScript module that applies manifests in its setup, and exports options such as ${example}`;
  return existsSync(path) && /^services:/m.test(readFileSync(path, 'utf8'))
    ? `${composeProblem}. Besides, ${wanted}`
    : wanted;
}
