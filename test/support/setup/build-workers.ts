/** Bundles the worker threads, including those of the tests, before a project of tests runs. */
import { execFileSync } from 'node:child_process';
import type { TestProject } from 'vitest/node';
import { isFresh } from '../../../scripts/fresh-build.ts';

const folders = ['test/support/workers', 'test/clusters/scenarios/workers'];

export default function setup({ name }: TestProject): void {
  // The quick tests start no thread of their own, so the build of `npm ci` is enough for them.
  if (isFresh(folders) || (name === 'fast' && isFresh([]))) return;
  execFileSync(process.execPath, ['scripts/build.ts', ...folders], { stdio: 'inherit' });
}
