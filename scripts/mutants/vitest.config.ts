/** Runs the unit tests of a mutant without a build. Threads end with their process, even in an endless loop. */
import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    include: ['test/{unit,script,paper,property}/**/*.test.ts'],
    setupFiles: ['test/equal-bytes.ts', 'test/seed-properties.ts', 'scripts/mutants/probe.ts'],
    pool: 'threads',
    maxWorkers: 1,
    isolate: false,
    bail: 1,
    testTimeout: 120_000,
  },
});
