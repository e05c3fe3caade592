/** Reports the test files that did not really run. */
import type { Reporter } from 'vitest/node';
import { has } from '../needs.ts';

/** Vitest does not say which file a process was running when it died. */
export const unfinishedFiles: Reporter = {
  onTestRunEnd(modules, errors): void {
    if (errors.length === 0) return;
    for (const module of modules.filter((each) => ['queued', 'pending'].includes(each.state()))) {
      const [test] = module.children.allTests('pending');
      process.stderr.write(
        ` FAIL  ${module.relativeModuleId}\nIts process ended at or after: ${test?.fullName ?? 'its imports'}\n`,
      );
    }
  },
};

/** With `REQUIRE_PROGRAMS=yes` on Linux, a file whose tests are all skipped fails the run, because it proves nothing. */
export const skippedFiles: Reporter = {
  onTestRunEnd(modules): void {
    if (process.env['REQUIRE_PROGRAMS'] !== 'yes' || !has('linux')) return;
    for (const module of modules.filter((each) => each.state() === 'skipped')) {
      process.stderr.write(
        ` FAIL  ${module.relativeModuleId}\nAll of its tests were skipped. See what the file needs.\n`,
      );
      process.exitCode = 1;
    }
  },
};
