/** Tells the actors of the cluster itself from spawned ones. */

/** Returns whether a path belongs to a part of a master or a node, or to the machine or program around them. */
export function isBuiltIn(path: string): boolean {
  return /^((master|node)-\d+|machine|main)\//.test(path);
}
