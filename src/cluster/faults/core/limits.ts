/** The faults of one plan: the sum of `times` over its steps. The report of the plan has an entry for each. */
export const planFaultsMax = 100_000;
/** How often one step of a plan repeats. */
export const stepTimesMax = 1_000;
