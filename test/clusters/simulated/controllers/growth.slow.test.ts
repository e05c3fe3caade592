/** The cases of growth-cases.ts at sizes at which large reconciles are paced and come in several bursts. */
import { test } from 'vitest';
import { expectLinearGrowth, growthCases } from './growth-cases.ts';

test.each(growthCases)('$name: linear time from $largeSize objects', (growth) =>
  expectLinearGrowth(growth, growth.largeSize),
);
