/** The forms of the options of `stress`. */

import type { Check } from '../../../src/base/argument-checks.ts';
import {
  callback,
  either,
  exactFields,
  exactly,
  listOf,
  object,
  pathOrUrl,
  text,
  trueOrFalse,
  wholeNumber,
} from '../../../src/base/argument-checks.ts';
import type { Fields } from '../lab-calls.ts';
import { clusterFields, file, finite, positive, seed } from '../lab-calls.ts';
import type { StressOptions, WorkloadOptions } from './options.ts';

const workloadFields: Fields<Omit<WorkloadOptions, 'run'>> = {
  name: text(),
  clients: wholeNumber(1, 10_000),
  rate: positive,
};
const workloadName = either('the name of a workload, or a function', text(), callback);
const workloadWithOptions = exactFields({ run: workloadName }, workloadFields, 'a name, a function, or { run }');

const stressFields: Fields<StressOptions> = {
  workloads: listOf((value) => (workloadName(value) === null ? null : workloadWithOptions(value))),
  seconds: finite,
  faults: either('a fault plan or a function', object(), callback, exactly(null)),
  liveness: trueOrFalse,
  invariants: callback,
  outageMaxMs: positive,
  fakeTimers: trueOrFalse,
  seed,
  onProgress: callback,
  historyFile: file,
  reportFile: file,
  keepHistory: trueOrFalse,
  failureFile: file,
};

export const stressOptions: Check = exactFields({}, stressFields);
export const testOptions: Check = exactFields(
  {},
  { ...stressFields, module: pathOrUrl, endsEarly: trueOrFalse, ...clusterFields },
);
