/**
 * Validators for the arguments that several functions of `threemaster/lab` have in common. Cluster options are
 * validated by the cluster itself when it starts.
 */

import { accepting, anything, type Check, callback, fields, options, wholeNumber } from '../../base/argument-checks.ts';
import { collect } from '../../cluster/options/core/row.ts';
import { clusterOptions } from '../../cluster/options/core/table.ts';
import { requireOption } from '../../cluster/options/options-error.ts';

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
