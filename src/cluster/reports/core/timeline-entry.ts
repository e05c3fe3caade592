/**
 * The fields that all entries of a cluster's timeline have. A timeline lists faults, elections, log entries and
 * messages in the order in which the program received them.
 */

interface Happening {
  /** In the time of the cluster (`cluster.nowMs()`). */
  readonly atMs: number;
  /** A member or a part of one, such as `master-0` or `node-1/kubelet`. Empty for the whole cluster. */
  readonly about: string;
  readonly text: string;
}

export type TimelineEntry =
  /** A change of a member, such as a kill, a pause or a restart. */
  | (Happening & { readonly type: 'event' })
  | (Happening & { readonly type: 'leader'; readonly term: number })
  | (Happening & { readonly type: 'log'; readonly level: string })
  /** A message from `about`. */
  | (Happening & { readonly type: 'message'; readonly to: string; readonly bytes: number });

/** Returns a line for each entry, with the seconds since the first entry. */
export function timelineText(entries: readonly TimelineEntry[]): string {
  const [first] = entries;
  const lines = entries.map((entry) => {
    const time = ((entry.atMs - (first?.atMs ?? 0)) / 1_000).toFixed(3).padStart(9);
    const to = entry.type === 'message' ? ` > ${entry.to}` : '';
    return `${time} s  ${entry.about === '' ? '' : `${entry.about}${to}: `}${entry.text}`;
  });
  return lines.join('\n');
}
