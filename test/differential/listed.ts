/**
 * The differences from kube-apiserver 1.34 that are known and stay. Each title stands in bold in docs/deviations.md,
 * which a test checks. Whatever is not listed here fails the comparison.
 */
import type { Difference } from './compare.ts';

export interface ListedDifference {
  readonly title: string;
  readonly reason: string;
  /** Replacements in the texts of both responses, before they are compared. */
  readonly rewrites?: readonly (readonly [RegExp, string])[];
  readonly matches?: (difference: Difference) => boolean;
}

export const listedDifferences: readonly ListedDifference[] = [
  {
    title: 'The wording of 1.36',
    reason: 'An emulated version changes what is served, but not the texts, as in kube-apiserver.',
    rewrites: [[/(must be no more than \d+) characters/g, '$1 bytes']],
  },
];
