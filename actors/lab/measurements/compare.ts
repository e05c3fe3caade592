/** `compare`: failovers of two set-ups, or any number of designs under one load. */
import type { DesignReport } from '../../../src/tools/lab/designs/report.ts';
import type { FailoverReport } from '../../../src/tools/lab/failover/report.ts';
import { compareDesigns, type Design, type DesignOptions } from './compare-designs.ts';
import { type ComparisonOptions, compareFailovers, type Setup } from './measure-failover.ts';

/**
 * Makes the leading master fail in two set-ups. Simulated set-ups with the same seed get the same random numbers.
 * @example console.log((await compare({ three: { masters: 3 }, five: { masters: 5 } })).toText());
 */
export function compare(one: Setup, other: Setup, options?: ComparisonOptions): Promise<FailoverReport>;
/** Measures simulated clusters under the same load and the same faults, by name. See docs/lab.md. */
export function compare(designs: Readonly<Record<string, Design>>, options?: DesignOptions): Promise<DesignReport>;
export async function compare(
  first: Setup | Readonly<Record<string, Design>>,
  second: Setup | DesignOptions = {},
  options?: ComparisonOptions,
): Promise<FailoverReport | DesignReport> {
  if (isSetup(first)) return compareFailovers(first, second as Setup, options);
  return compareDesigns(first, second as DesignOptions);
}

function isSetup(value: Setup | Readonly<Record<string, Design>>): value is Setup {
  return typeof value?.name === 'string';
}
