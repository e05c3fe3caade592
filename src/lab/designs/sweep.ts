/** A sweep compares the designs that result from varying some settings of one. */

import { anything, listOf, object, recordOf } from '../../base/argument-checks.ts';
import { ClusterOptionsError } from '../../cluster/options/options-error.ts';
import { type TimingOptions, timingFields } from '../../cluster/options/timing.ts';
import { checkArguments } from '../common/argument-checks.ts';
import { compareDesigns } from './compare-designs.ts';
import type { DesignReport } from './design-report.ts';
import type { Design, DesignOptions } from './options.ts';

/** The values of each setting: an option of the design, or a field of its `timing`. */
export type SweepValues = {
  readonly [Name in keyof (Design & TimingOptions)]?: readonly NonNullable<(Design & TimingOptions)[Name]>[];
};

const designsMax = 100;

/**
 * Measures a design with each combination of the values, as `compare` does. Rejects with ClusterOptionsError.
 *
 * @example
 * const report = await sweep({ masters: 3 }, { electionTimeoutMs: [200, 600], preVote: [true, false] }, { seeds: 3 });
 */
export async function sweep(base: Design, values: SweepValues, options: DesignOptions = {}): Promise<DesignReport> {
  const lists = recordOf(listOf(anything), 'values by setting, such as { electionTimeoutMs: [200, 600] }');
  checkArguments({ design: [base, object()], values: [values, lists] });
  const settings = Object.entries(values) as [string, readonly unknown[]][];
  const count = settings.reduce((product, [, { length }]) => product * length, Math.min(1, settings.length));
  if (count === 0 || count > designsMax)
    throw new ClusterOptionsError(`a sweep needs 1 to ${designsMax} combinations of values, not ${count}`);
  let designs: readonly (readonly [name: string, design: Design])[] = [['', base]];
  for (const [setting, all] of settings)
    designs = designs.flatMap(([name, design]) => all.map((value) => variantOf(name, design, setting, value)));
  return compareDesigns(Object.fromEntries(designs), options);
}

function variantOf(name: string, design: Design, setting: string, value: unknown): readonly [string, Design] {
  const own = { [setting]: value };
  const change = Object.hasOwn(timingFields, setting) ? { timing: { ...design.timing, ...own } } : own;
  const text = `${setting}=${typeof value === 'object' ? JSON.stringify(value) : String(value)}`;
  return [name === '' ? text : `${name},${text}`, { ...design, ...change }];
}
