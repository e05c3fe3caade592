/** What a kubelet reports when a probe has its first result, or another one than before. The lab judges these. */

/** The report is sent as the fields of a log entry with this message, which is not written to any log. */
export const probeChangeMessage = 'a probe has a new result';

export type ProbeType = 'startup' | 'readiness' | 'liveness';

export type ProbeChange = {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly type: ProbeType;
  /** What the probe has tried, and what came of it. Null if it has passed. */
  readonly failure: string | null;
  readonly isFirst: boolean;
  readonly periodMs: number;
};
