/** Imports modules whose names are known only at run time. */

/**
 * worker-entry.ts passes this function to the bundles. They are precompiled scripts, and Node.js only supports
 * `import()` in modules.
 */
declare const importModule: ((specifier: string) => Promise<unknown>) | undefined;

/** Imports a module by its URL or package name. Rejects with the error of the module, or if it does not exist. */
export function loadModule(specifier: string): Promise<unknown> {
  return typeof importModule === 'function' ? importModule(specifier) : import(/* @vite-ignore */ specifier);
}
