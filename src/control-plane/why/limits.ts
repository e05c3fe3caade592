/** The limits of `why`, which explains the state of an object and lists the steps that led to it. */

/** The number of steps that the text shows. The steps between the first and the last ones are only counted. */
export const stepsMax = 40;

/** The number of writes through which the causes of one step are followed. */
export const indirectCausesMax = 100;

/** The number of objects in a chain from the one in question to the cause. Owners can form a cycle. */
export const depthMax = 6;
