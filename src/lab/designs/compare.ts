/**
 * The public function `compare`. It compares either the failover times of two cluster setups, or any number of designs
 * (named sets of cluster options) under one load.
 */

import { ClusterOptionsError } from '../../cluster/options/options-error.ts';
import { checkArguments } from '../common/argument-checks.ts';
import { compareDesigns } from './compare-designs.ts';
import type { DesignReport } from './design-report.ts';
import type { FailoverReport } from './failover-report.ts';
import { measureSetups } from './measure-failover.ts';
import type { ComparisonOptions, Design, DesignOptions, Setup } from './options.ts';
import { comparisonOptions, validSetup } from './options.ts';

/**
 * Compares the failover times of two setups by making the leading master fail. Simulated setups with the same seed get
 * the same random numbers.
 * @example console.log((await compare({ three: { masters: 3 }, five: { masters: 5 } }, { seeds: 3 })).text);
 */
export function compare(one: Setup, other: Setup, options?: ComparisonOptions): Promise<FailoverReport>;
/** Compares named designs as simulated clusters under the same load and faults. See docs/guides/compare-designs.md. */
export function compare(designs: Readonly<Record<string, Design>>, options?: DesignOptions): Promise<DesignReport>;
export async function compare(
  first: Setup | Readonly<Record<string, Design>>,
  second: Setup | DesignOptions = {},
  options: ComparisonOptions = {},
): Promise<FailoverReport | DesignReport> {
  if (typeof first?.name !== 'string') return compareDesigns(first as Record<string, Design>, second as DesignOptions);
  checkArguments({ one: [first, validSetup], other: [second, validSetup], options: [options, comparisonOptions] });
  const setups = [first, second] as Setup[];
  if (setups.every(({ name }) => name === first.name))
    throw new ClusterOptionsError(`two setups need different names; both are called ${first.name}`);
  return measureSetups(setups, options);
}
