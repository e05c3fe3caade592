/** Returns the first of the variants that a slow test is repeated for. With `SECOND_RUNS=yes`, returns all. */
export function withSecondRuns<Variant>(variants: readonly Variant[]): readonly Variant[] {
  return process.env['SECOND_RUNS'] === 'yes' ? variants : variants.slice(0, 1);
}
