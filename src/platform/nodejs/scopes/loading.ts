/** Tracks the loading that takes real time, which a simulation must not mistake for virtual time. */

const underway = new Set<Promise<unknown>>();

export function whileLoading<Result>(work: Promise<Result>): Promise<Result> {
  const ended: Promise<unknown> = work.catch(() => {}).then(() => underway.delete(ended));
  underway.add(ended);
  return work;
}

/** Returns a Promise for the end of the files that are being compiled or imported now, or null if there are none. */
export function currentLoading(): Promise<unknown> | null {
  return underway.size === 0 ? null : Promise.all(underway);
}
