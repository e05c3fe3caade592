/** The cases of growth-cases.ts at a fiftieth of their size. */
import { test } from 'vitest';
import { expectLinearGrowth, growthCases } from './growth-cases.ts';

test.each(growthCases)('$name: linear time', (growth) => expectLinearGrowth(growth, growth.largeSize / 50));
