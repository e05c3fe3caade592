/**
 * What a container runtime reports when the real program of a container has ended. The lab, which tests applications
 * under injected faults, uses these reports to judge crashes.
 */

/**
 * The report is sent as the fields of a log entry with this message. That entry is not written to any log, because its
 * field `log` contains output of the container.
 */
export const containerEndMessage = 'a container ends';

export type ContainerEnd = {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly image: string;
  /**
   * `stopping` and `unhealthy` come when the kubelet begins to stop it, the latter after a failed probe. `stopped`
   * follows them, `killed` is the end of its whole pod, and `exited` is an end that nobody has asked for. With
   * `notStarted`, the log has the reason. `threw` comes at an uncaught exception, which a handler may survive.
   */
  readonly type: 'stopping' | 'unhealthy' | 'stopped' | 'killed' | 'exited' | 'notStarted' | 'threw';
  /** Null while it runs. */
  readonly exitCode: number | null;
  readonly isOutOfMemory: boolean;
  /** True if it is restarted even after the exit code 0. */
  readonly isLongRunning: boolean;
  /** True if a startup or readiness probe says when it is ready. */
  readonly awaitsProbe: boolean;
  readonly uptimeMs: number;
  /** What it has written in its last second. */
  readonly log: string;
  /** The uncaught exception or unhandled rejection that has caused it, if its runtime sees these. */
  readonly exception?: string;
};
