/**
 * Durations and bounds of a kubelet. The defaults are those of Kubernetes; the profile `fast` has shorter ones.
 * Models kubernetes pkg/kubelet: kubelet.go, images/image_manager.go, prober/worker.go @ v1.36.
 */

export interface KubeletLimits {
  /** Wait before the second restart in a row; doubles with each. The first restart does not wait. */
  readonly crashBackoffMinMs: number;
  readonly crashBackoffMaxMs: number;
  /** A container that ran this long since the last back-off starts again from the minimum. */
  readonly crashBackoffResetMs: number;
  readonly pullBackoffMinMs: number;
  readonly pullBackoffMaxMs: number;
  /** How long to wait before a call to the runtime is repeated that failed for reasons other than the pod. */
  readonly runtimeRetryMs: number;
  /** A container gets at least this long to end after its preStop hook, however long the hook took. */
  readonly stopGraceMinMs: number;
  /**
   * How long a deleted pod that is ready continues before it is asked to end, so that proxies can remove it first.
   * Kubernetes does not wait.
   */
  readonly endpointDrainMs: number;
  /** How often the Lease is renewed, and for how long it is valid. */
  readonly leaseRenewMs: number;
  readonly leaseDurationSeconds: number;
  /** The first period of each task has a random length, so that many nodes do not all write at once. */
  readonly isStaggered?: boolean;
  /** How often the Node's status is written when nothing has changed. */
  readonly nodeStatusMs: number;
  /**
   * How long after a pull the Node's list of images is written, so that many pulls make one write. As
   * nodeStatusUpdateFrequency.
   */
  readonly nodeImagesMs: number;
  /**
   * How long the status of a pod that is starting waits before it is written. Most fake pods run before that, so
   * that one write is enough for them.
   */
  readonly statusSettlingMs: number;
  /**
   * Like `statusSettlingMs`, for a pod whose container is being replaced after an image change. The upstream kubelet
   * relists containers once per second, so it also misses the gap between the old and the new container.
   */
  readonly replacementSettlingMs: number;
  /** How long to wait before a failed write to the API is repeated. */
  readonly apiRetryMs: number;
  /** The backoff between the events that report a failed mount. It doubles from the minimum up to the maximum. */
  readonly mountRetryMinMs: number;
  readonly mountRetryMaxMs: number;
  /** How long a volume may take to be attached before an event reports it. */
  readonly attachPatienceMs: number;
  /**
   * How long to wait before a container is tried again whose configuration is incomplete, unless what is missing comes
   * earlier.
   */
  readonly configRetryMs: number;
  /** Pods are evicted when less memory than this is available; as evictionHard `memory.available`. */
  readonly evictionMemoryBytes: number;
  /** How often the memory that pods use is measured. */
  readonly memoryIntervalMs: number;
  /**
   * How long a node keeps the condition MemoryPressure after memory was last short; as
   * evictionPressureTransitionPeriod.
   */
  readonly pressureTransitionMs: number;
}

export const kubeletLimits: KubeletLimits = {
  crashBackoffMinMs: 10_000,
  crashBackoffMaxMs: 300_000,
  crashBackoffResetMs: 600_000,
  pullBackoffMinMs: 10_000,
  pullBackoffMaxMs: 300_000,
  runtimeRetryMs: 1_000,
  stopGraceMinMs: 2_000,
  endpointDrainMs: 0,
  leaseRenewMs: 10_000,
  leaseDurationSeconds: 40,
  nodeStatusMs: 300_000,
  nodeImagesMs: 10_000,
  statusSettlingMs: 100,
  replacementSettlingMs: 1_000,
  apiRetryMs: 200,
  mountRetryMinMs: 500,
  mountRetryMaxMs: 122_000,
  attachPatienceMs: 123_000,
  configRetryMs: 10_000,
  evictionMemoryBytes: 104_857_600,
  memoryIntervalMs: 10_000,
  pressureTransitionMs: 300_000,
};

/** The timing of Kubernetes, except that failures are detected and retried sooner. */
export const fastKubeletLimits: KubeletLimits = {
  ...kubeletLimits,
  crashBackoffMinMs: 1_000,
  crashBackoffMaxMs: 30_000,
  crashBackoffResetMs: 60_000,
  pullBackoffMinMs: 1_000,
  pullBackoffMaxMs: 30_000,
  runtimeRetryMs: 100,
  endpointDrainMs: 100,
  leaseRenewMs: 1_000,
  leaseDurationSeconds: 4,
  nodeStatusMs: 10_000,
  nodeImagesMs: 2_000,
  mountRetryMaxMs: 30_000,
  attachPatienceMs: 5_000,
  configRetryMs: 2_000,
  pressureTransitionMs: 10_000,
  memoryIntervalMs: 2_000,
};

export const podsPerNodeMax = 110;

/**
 * How many images a Node's status lists, the biggest first, and how many names of each; as nodeStatusMaxImages and
 * MaxNamesPerImageInNodeStatus.
 */
export const reportedImagesMax = 50;
export const reportedImageNamesMax = 5;
/** Longer names are left out: a Node's status has to stay small enough to be written. */
export const reportedImageNameLengthMax = 1_024;

/**
 * Steps of a fake container's command, and bytes of its output, that are run in advance to find out how long it
 * runs and how it exits.
 */
export const dryRunStepsMax = 200;
export const dryRunBytesMax = 64 * 1024;
/** Steps that a command in a fake container takes at once, before others get their turn. */
export const shellStepsPerTurn = 1_000;

/** The CPU usage of a real program is a mean over at least this long, if the program has run as long. */
export const usageWindowMinMs = 1_000;
/** The minimum interval between the stored CPU samples from which usage rates are computed. */
export const usageRoundsApartMs = 250;
/** A real program has to run for this long before its usage is reported. */
export const measurableAfterMs = 250;

/** How long a deleted pod stays visible in the API after its containers have ended; see context/pod-removal.ts. */
export const endedPodVisibleMs = 500;

/** How many events can wait to be recorded; beyond this the oldest is dropped. */
export const pendingEventsMax = 1_024;

/** Longer lines of a program's log are cut into several, as containerd does it. */
export const logLineBytesMax = 16 * 1024;

/** How much output is kept of a command that a probe or a hook runs. */
export const execOutputBytesMax = 64 * 1024;

/** The backoff before a pod is retried for which the kubelet has thrown an exception. */
export const exceptionBackoffMinMs = 100;
export const exceptionBackoffMaxMs = 300_000;
