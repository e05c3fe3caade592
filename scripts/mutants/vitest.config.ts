/** Runs the unit tests of a mutant without a build. Threads end with their process, even in an endless loop. */
import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    include: ['test/**/*.test.ts'],
    exclude: ['test/{clusters,external,repository}/**', '**/*.{integration,slow}.test.ts'],
    setupFiles: [
      'test/support/setup/equal-bytes.ts',
      'test/support/setup/seed-properties.ts',
      'scripts/mutants/probe.ts',
    ],
    pool: 'threads',
    maxWorkers: 1,
    isolate: false,
    bail: 1,
    testTimeout: 120_000,
  },
});
