/**
 * Loads the third-party libraries that compile users' modules (an ESM lexer, a tsconfig reader and a resolver) on first
 * use, because most threads only run files that are already compiled.
 */
import { createRequire } from 'node:module';

let loaded: typeof import('./libraries-entry.ts') | undefined;

export function libraries(): typeof import('./libraries-entry.ts') {
  loaded ??= createRequire(import.meta.url)('#workers/compiler-libraries') as typeof import('./libraries-entry.ts');
  return loaded;
}
