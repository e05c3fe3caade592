/** Builds dist/ once for each project of tests, unless it is fresh. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import type { TestProject } from 'vitest/node';

const testThreads = ['test/integration/platform/workers', 'test/sim/workers'];
/** Names the additional folders of the last build. */
const completeMark = 'dist/complete';

export default function setup({ name }: TestProject): void {
  // The quick tests start no thread of their own, so the build of `npm ci` is enough for them.
  const isPlain = name === 'fast' && existsSync(completeMark) && readFileSync(completeMark, 'utf8') === '';
  const folders = isPlain ? [] : testThreads;
  execFileSync(process.execPath, ['scripts/run.mjs', 'scripts/build.ts', '--unless-fresh', ...folders], {
    stdio: 'inherit',
  });
}
