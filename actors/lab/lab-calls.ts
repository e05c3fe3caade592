/** Checks of arguments that several functions of `threemaster/lab` have. A cluster checks its own when it starts. */

import {
  accepting,
  anything,
  type Check,
  callback,
  fields,
  listOf,
  numberFrom,
  options,
  recordOf,
  text,
  wholeNumber,
} from '../../src/base/argument-checks.ts';
import { collect } from '../../src/tools/options/row.ts';
import { clusterOptions } from '../../src/tools/options/table.ts';
import { faultRule } from '../cluster/cluster-calls.ts';
import { requireOption } from '../cluster/options/options-error.ts';

export type Fields<Options> = Readonly<Record<keyof Options, Check>>;

/** Throws ClusterOptionsError for the first wrong argument. Each entry has the value and its check. */
export function checkArguments(given: Readonly<Record<string, readonly [value: unknown, check: Check]>>): void {
  for (const [name, [value, check]] of Object.entries(given))
    requireOption(name === 'options' ? '' : name, check, value);
}

export const positive = accepting('a number above 0', (value) => typeof value === 'number' && value > 0);
export const finite = accepting(
  'a finite number above 0',
  (value) => positive(value) === null && Number.isFinite(value),
);
export const file = clusterOptions.dataDirectory.check;
export const seed = clusterOptions.seed.check;
export const bugs = clusterOptions.bugs.check;
export const threads = wholeNumber(1, 1_024);
export const clusterFields = collect(clusterOptions, () => anything);
export const clusterOf = options(clusterFields);

export const runningCluster: Check = fields({ sleep: callback }, 'a running Cluster');

export const explorationFields = {
  cluster: clusterOf,
  prepare: callback,
  check: callback,
  only: text('faults in the form of the report'),
  faultsPerRun: accepting('1 or 2', (value) => value === 1 || value === 2),
  settleMs: numberFrom(0),
  onProgress: callback,
};

export const roundTripMs = recordOf(
  recordOf(numberFrom(0), 'milliseconds by region, such as { us: 80, asia: 200 }'),
  'milliseconds, such as { eu: { us: 80, asia: 200 }, us: { asia: 150 } }',
);
export const members = recordOf(listOf(text(), 'a list of members such as ["master-0"]'));
export const links = listOf(faultRule);
