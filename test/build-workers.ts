/** Bundles the worker threads, including those of the tests, once before all tests that start one. */
import { execFileSync } from 'node:child_process';

/** Each project of tests calls `setup`, all in this process. */
const builtVariable = 'THREEMASTER_WORKERS_BUILT';

export default function setup(): void {
  if (process.env[builtVariable] !== undefined) return;
  const folders = ['test/integration/platform/workers', 'test/sim/workers'];
  execFileSync(process.execPath, ['scripts/run.mjs', 'scripts/build.ts', '--unless-fresh', ...folders], {
    stdio: 'inherit',
  });
  process.env[builtVariable] = 'yes';
}
