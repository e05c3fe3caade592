/**
 * Decides for the stress workload `service` which requests to a Service had to be answered, and which losses a fault
 * explains, given what happened to the Service's pods.
 */

import { type Exemption, type Exemptions, type Interval, overlapping } from '../../checks/core/exemptions.ts';

export interface ServiceRequest extends Interval {
  /** Null if it was answered. */
  readonly loss: string | null;
  /** The pod that accepted the request and did not respond. */
  readonly pod?: string;
}

export interface ServiceHistory {
  /** The node of the pods and of the clients. */
  readonly node: string;
  /** The beginning of the names of the pods, with their namespace. */
  readonly pods: string;
  /** In the order in which they ended. */
  readonly requests: readonly ServiceRequest[];
  /** When the deletion of each pod began. */
  readonly deletedMs: ReadonlyMap<string, number>;
  /** When the node was marked as not Ready. */
  readonly nodeLostMs: readonly number[];
}

/** A pod still serves for this time when it is asked to end, as servers do. */
export const stopMs = 100;

/** Returns, for each request, the reason why it need not have been answered, or null. */
export function exemptedRequests(history: ServiceHistory, exemptions: Exemptions): readonly (string | null)[] {
  const { node, pods, requests, deletedMs, nodeLostMs } = history;
  const on = { nodes: [node], pods };
  // The node controller takes the pods of a node out of service when it misses the node's heartbeats.
  const silences = exemptions.of(['lag', 'lostHeartbeats', 'wrongTime'], on).flatMap((exemption) => {
    const fromMs = nodeLostMs.find((atMs) => exemption.fromMs <= atMs && atMs <= exemption.untilMs);
    return fromMs === undefined ? [] : [{ ...exemption, fromMs }];
  });
  const outages = [...exemptions.of(['nodeOutage', 'deletedPods'], on), ...silences];
  const lags = exemptions.of(['lag'], { ...on, controller: 'endpointslice-controller' });
  let outage: Exemption | undefined;
  return requests.map((request) => {
    const isDuring = overlapping(request);
    // Pods that an outage has cost can take any time to return. The first reply shows that they have.
    outage = outages.find(isDuring) ?? (request.loss === null ? undefined : outage);
    if (outage !== undefined || request.loss === null) return outage?.reason ?? null;
    // As in Kubernetes, a proxy that learns too late of a deletion still sends requests to the pod.
    const deletions = request.pod === undefined ? [...deletedMs.values()] : [deletedMs.get(request.pod) ?? Infinity];
    const hides = ({ fromMs }: Exemption): boolean =>
      deletions.some((atMs) => fromMs - stopMs <= atMs && atMs <= request.untilMs);
    const lag = lags.find((each) => isDuring(each) && hides(each));
    return lag === undefined ? null : `a pod was deleted while ${lag.reason}`;
  });
}
