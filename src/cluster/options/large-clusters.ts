/**
 * Scales the heartbeat intervals and timeouts of a cluster with its number of nodes. With the unchanged timings of the
 * profile, the masters of a large cluster would do nothing but handle heartbeats.
 */
import { hasShortcut } from '../../base/shortcuts.ts';
import { fastKubeletLimits, type KubeletLimits, kubeletLimits } from '../../node/kubelet/limits.ts';
import { type ProfileName, type TimingOptions, type TimingProfile, timingProfiles } from './timing.ts';

/** The heartbeats of all nodes together. Each is a write to the store. */
const heartbeatsPerSecondMax = 100;
/** If all nodes repeat a failed request, they send at most this many times as many requests as heartbeats. */
const retriesPerHeartbeat = 10;

/**
 * Returns the timings for this number of nodes. Those of `given` stay, and heartbeats remain frequent enough for them.
 */
export function forNodeCount(
  timing: TimingProfile,
  name: ProfileName,
  given: TimingOptions,
  nodes: number,
): TimingProfile {
  const usual = timingProfiles[name];
  const needed = Math.ceil((nodes * 1_000) / kubeletLimitsOf(name, usual).leaseRenewMs / heartbeatsPerSecondMax);
  if (needed <= 1) return timing;
  const { nodeGraceMs = usual.nodeGraceMs * needed } = given;
  const heartbeatFactor = Math.max(1, Math.min(needed, Math.floor(nodeGraceMs / usual.nodeGraceMs)));
  const longestLeaseSeconds = timingProfiles.kubernetes.roleLeaseSeconds;
  return {
    ...timing,
    heartbeatFactor,
    nodeGraceMs,
    nodeStartupGraceMs: Math.max(nodeGraceMs, usual.nodeStartupGraceMs * heartbeatFactor),
    nodeMonitorMs: usual.nodeMonitorMs * heartbeatFactor,
    roleLeaseSeconds: given.roleLeaseSeconds ?? Math.min(longestLeaseSeconds, usual.roleLeaseSeconds * needed),
  };
}

export function kubeletLimitsOf(name: ProfileName, timing: TimingProfile): KubeletLimits {
  const { heartbeatFactor: factor } = timing;
  const ofProfile = name === 'fast' ? fastKubeletLimits : kubeletLimits;
  const usual = hasShortcut(timing, 'gentleTermination') ? ofProfile : { ...ofProfile, endpointDrainMs: 0 };
  if (factor === undefined) return usual;
  return {
    ...usual,
    leaseRenewMs: usual.leaseRenewMs * factor,
    leaseDurationSeconds: usual.leaseDurationSeconds * factor,
    nodeStatusMs: usual.nodeStatusMs * factor,
    nodeImagesMs: usual.nodeImagesMs * factor,
    memoryIntervalMs: usual.memoryIntervalMs * factor,
    apiRetryMs: Math.max(usual.apiRetryMs, (usual.leaseRenewMs * factor) / retriesPerHeartbeat),
    isStaggered: true,
  };
}

/** Returns a note for the status if the timings differ from those of the profile because of the number of nodes. */
export function timingNotes(name: ProfileName, timing: TimingProfile): readonly string[] {
  if ((timing.heartbeatFactor ?? 1) === 1) return [];
  const seconds = kubeletLimitsOf(name, timing).leaseRenewMs / 1_000;
  return [
    `Because there are many nodes, each sends a heartbeat every ${seconds} s, and is NotReady after ${timing.nodeGraceMs / 1_000} s without one. The option timing.nodeGraceMs changes both.`,
  ];
}
