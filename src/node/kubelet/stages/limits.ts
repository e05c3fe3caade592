/** Limits of KWOK Stages (rules that simulate a pod's lifecycle) and of the jq expressions in them. */

/** How many stages a cluster can have. */
export const stagesMax = 200;

/** How many steps, or patches, a stage can have. */
export const stageStepsMax = 50;

/** How many characters an expression can have. */
export const queryCharactersMax = 4_096;

/** How deep parentheses and functions of an expression can be nested. */
export const queryDepthMax = 50;

/** How many values an expression can produce. */
export const queryResultsMax = 100_000;

/** The longest delay of a stage; a longer one is cut to it. */
export const stageDelayMsMax = 10 * 365 * 24 * 3_600_000;

/** The greatest weight of a stage; a greater one counts as this much, so that the sum of all weights stays exact. */
export const stageWeightMax = 1_000_000_000;
