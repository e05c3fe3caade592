/**
 * Calls esbuild for the loader of user modules. Compilation is written once, as a generator that yields each source
 * that it needs transformed. `transformAsync` drives it for `import`, and `transformSync` for `require`, which cannot
 * wait. esbuild is loaded on first use.
 */

import { createRequire } from 'node:module';
import type { TransformOptions, TransformResult } from 'esbuild';
import { unscoped } from '../../nodejs/scopes/scope.ts';

/** Yields each code that it needs transformed. A failure of esbuild is thrown into it. */
export type Transforming<Result> = Generator<readonly [string, TransformOptions], Result, TransformResult>;

let loaded: typeof import('esbuild') | undefined;

/**
 * Runs outside of any actor's scope, because the process of esbuild outlives the simulation that happens to start it.
 */
export function transformAsync<Result>(work: Transforming<Result>): Promise<Result> {
  return unscoped(() => runAsync(work));
}

export function transformSync<Result>(work: Transforming<Result>): Result {
  return unscoped(() => runSync(work));
}

async function runAsync<Result>(work: Transforming<Result>): Promise<Result> {
  let step = work.next();
  while (step.done !== true) {
    step = await esbuild()
      .transform(...step.value)
      .then(
        (result) => work.next(result),
        (failure) => work.throw(failure),
      );
  }
  return step.value;
}

function runSync<Result>(work: Transforming<Result>): Result {
  let step = work.next();
  while (step.done !== true) {
    let result: TransformResult;
    try {
      result = esbuild().transformSync(...step.value);
    } catch (failure) {
      step = work.throw(failure);
      continue;
    }
    step = work.next(result);
  }
  return step.value;
}

/** Ends the process of the compiler. Other users of esbuild on this thread would lose their work. */
export async function stopCompiler(): Promise<void> {
  await loaded?.stop();
}

function esbuild(): typeof import('esbuild') {
  loaded ??= createRequire(import.meta.url)('esbuild') as typeof import('esbuild');
  return loaded;
}
