/**
 * Known bugs of control planes, which the lab switches on to see whether its checks notice them. In the code, a
 * bug is a statement with the label BUG.
 */

export const bugNames = [
  'stale-follower',
  'stale-api',
  'own-writes',
  'stuck-lease',
  'early-lease',
  'no-fence',
  'two-leaders',
  'lost-event',
  'unseen-deletion',
  'early-answer',
  'lost-update',
  'old-owner',
] as const;

export type BugName = (typeof bugNames)[number];

const present = new Set<BugName>();

/** Switches on these bugs, and all others off, for everything on this thread. */
export function switchBugs(bugs: readonly BugName[]): void {
  present.clear();
  for (const bug of bugs) present.add(bug);
}

export function hasBug(bug: BugName): boolean {
  return present.size > 0 && present.has(bug);
}
