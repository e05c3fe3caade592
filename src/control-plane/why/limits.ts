/** Bounds of `why`. */

/** The number of steps that the text shows. The steps between the first and the last ones are only counted. */
export const stepsMax = 40;
