/**
 * The kubelet's heartbeats: registers the Node, refreshes its status and renews its Lease. Each is a flow, a generator
 * that the kubelet actor runs when it is due. Requests fail over quickly from an unresponsive API server, so that there
 * is time to try another one before the Lease expires.
 * Models kubernetes pkg/kubelet/kubelet_node_status.go and component-helpers/apimachinery/lease.
 */

import type { WallMs } from '../../../base/brand.ts';
import { timestampMicros } from '../../../base/time.ts';
import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { ApiOutcome, ApiServerClient } from '../../../kubernetes/client/api-client.ts';
import { writeLease } from '../../../kubernetes/client/lease-write.ts';
import type { Lease } from '../../../kubernetes/kinds/lease/strategy.ts';
import type { ContainerImage, Node, NodeStatus } from '../../../kubernetes/kinds/node/strategy.ts';
import { removedNodesPrefix } from '../../../kubernetes/protocol/kubelet.ts';
import { type RuntimeRef, runtimeCallTimeoutMs } from '../../../kubernetes/protocol/runtime.ts';
import { ask, type Flow, sleep } from '../../../runtime/actor/flow.ts';
import type { KubeletLimits } from '../limits.ts';
import { reportedImages } from './node-images.ts';
import {
  type NodeDescription,
  type NodeTroubles,
  nodeObjectOf,
  nodeStatusOf,
  ownLabels,
  type RuntimeHealth,
} from './node-object.ts';

/** The state that these flows share with the actor. */
export interface NodeSituation {
  readonly api: ApiServerClient;
  readonly description: NodeDescription;
  readonly limits: KubeletLimits;
  /** The path of the container runtime. */
  readonly runtimePath: RuntimeRef;
  readonly runtime: () => RuntimeHealth;
  readonly troubles: () => NodeTroubles;
  /** Unique names of the attached volumes that must not be detached. */
  readonly volumesInUse: () => readonly string[];
  readonly wallMs: () => WallMs;
  /** The Node as it was last seen; null before it is registered. */
  node: Node | null;
  /** The images that the runtime listed last; null before the first list. */
  images: readonly ContainerImage[] | null;
}

const nodes: GroupVersionResource = { group: '', version: 'v1', resource: 'nodes' };
const leaseNamespace = 'kube-node-lease';
/** The time limit of a kubelet's client for its Lease and its status. Its other requests have none. */
const heartbeatTimeoutMs = 10_000;

/** Renews the node's Lease once. Returns how many milliseconds later it is due again. */
export function* renewLease(situation: NodeSituation): Flow<number> {
  const { api, limits } = situation;
  const silenceMs = Math.min(limits.leaseRenewMs, (limits.leaseDurationSeconds * 1000) / 4);
  const reply = yield* writeLease(api, leaseOf(situation), { silenceMs, timeoutMs: heartbeatTimeoutMs });
  return reply.type === 'done' ? limits.leaseRenewMs : limits.apiRetryMs;
}

/** Asks the runtime for its images, retrying until it responds. Returns true if they differ from the Node's status. */
export function* findImages(situation: NodeSituation): Flow<boolean> {
  for (;;) {
    const found = yield* ask(situation.runtimePath, 'listImages', null, runtimeCallTimeoutMs);
    if (found.type === 'reply' && found.reply.type !== 'failed') {
      situation.images = reportedImages(found.reply.images);
      return !equalJson(situation.images, situation.node?.status?.images ?? []);
    }
    yield* sleep(situation.limits.nodeImagesMs);
  }
}

function leaseOf({ description, limits, wallMs, node }: NodeSituation): Lease {
  const { name } = description;
  const owner = { apiVersion: 'v1', kind: 'Node', name, uid: node === null ? '' : uidOf(node) };
  return {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { name, namespace: leaseNamespace, ...(node === null ? {} : { ownerReferences: [owner] }) },
    spec: {
      holderIdentity: name,
      leaseDurationSeconds: limits.leaseDurationSeconds,
      renewTime: timestampMicros(wallMs()),
    },
  };
}

/** Registers the node; retries until it succeeds. */
export function* registerNode(situation: NodeSituation): Flow<void> {
  const { api, description, limits } = situation;
  const fence = { key: removedNodesPrefix + description.name, createRevision: 0 };
  for (;;) {
    const { images } = situation;
    const body = nodeObjectOf(description, situation.runtime(), situation.wallMs(), images ?? []);
    const subject = { verb: 'create', resource: nodes, body, fence } as const;
    const created = yield* api.call(subject, { silenceMs: silenceMsOf(limits) });
    if (created.type === 'done') {
      situation.node = created.object as Node;
      return;
    }
    if (created.type === 'refused' && created.status.code === 409) {
      const taken = yield* takeOver(situation);
      if (taken) return;
    }
    yield* sleep(limits.apiRetryMs);
  }
}

/**
 * Uses the Node object that an earlier kubelet of this name registered: corrects the kubelet's own labels and leaves
 * everything else.
 */
function* takeOver(situation: NodeSituation): Flow<boolean> {
  const { api, description, limits } = situation;
  const labels = { ...description.labels, ...ownLabels(description) };
  const subject = { verb: 'patch', patch: 'merge', resource: nodes, name: description.name } as const;
  const reply = yield* api.call({ ...subject, body: { metadata: { labels } } }, { silenceMs: silenceMsOf(limits) });
  if (reply.type !== 'done') return false;
  situation.node = reply.object as Node;
  return (yield* writeStatus(situation)).type === 'done';
}

/** Writes the node's status; retries until it succeeds. Returns false when the Node was deleted. */
export function* refreshStatus(situation: NodeSituation): Flow<boolean> {
  for (;;) {
    const reply = yield* writeStatus(situation);
    if (reply.type === 'done') return true;
    if (reply.type === 'refused' && reply.status.code === 404) return false;
    yield* sleep(situation.limits.apiRetryMs);
  }
}

function* writeStatus(situation: NodeSituation): Flow<ApiOutcome> {
  const { api, description, limits, node } = situation;
  const { status: former } = node ?? {};
  const findings = nodeStatusOf(description, situation.runtime(), former, situation.wallMs(), situation.troubles());
  const volumesInUse = situation.volumesInUse();
  const wasUsing = (node?.status?.volumesInUse ?? []).length > 0;
  // An empty list is written only to replace one that is not empty.
  const status: NodeStatus = {
    ...findings,
    ...(volumesInUse.length > 0 || wasUsing ? { volumesInUse } : {}),
    ...changedImages(situation),
  };
  const subject = { verb: 'patch', patch: 'strategic', resource: nodes, name: description.name } as const;
  const callLimits = { silenceMs: silenceMsOf(limits), timeoutMs: heartbeatTimeoutMs };
  const reply = yield* api.call({ ...subject, subresource: 'status', body: { status } }, callLimits);
  if (reply.type === 'done') situation.node = reply.object as Node;
  return reply;
}

/** The list of images is long, so it is left out of the patch when the API has the same. */
function changedImages({ images, node }: NodeSituation): Pick<NodeStatus, 'images'> {
  return images === null || equalJson(images, node?.status?.images ?? []) ? {} : { images };
}

function silenceMsOf({ leaseDurationSeconds }: KubeletLimits): number {
  return Math.min(heartbeatTimeoutMs, leaseDurationSeconds * 500);
}
