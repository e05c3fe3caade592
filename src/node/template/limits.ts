/** Limits on the size of Go templates and on the work of rendering them, so that no template can block its thread. */

/** Characters of a template. */
export const templateCharactersMax = 256 * 1024;

/** Levels of nested branches and parentheses. */
export const templateDepthMax = 100;

/** Steps in one rendering: evaluated nodes and operands, and parts of the values that functions receive and return. */
export const templateStepsMax = 1_000_000;

/** Characters in the output, and in each value. */
export const templateOutputMax = 1024 * 1024;

/** Levels of nested `template` calls. */
export const templateCallsMax = 50;

/** Entries in a list that a function creates. */
export const templateListMax = 10_000;
