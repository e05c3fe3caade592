/**
 * Creates and connects the parts of a kubelet actor (kubelet.ts) from its arguments. `Kubelet` is the pure state
 * machine that makes the decisions, and the other parts exchange messages on its behalf.
 */
import { map } from 'rxjs';
import type { KubeletArgs } from '../../src/cluster/actor-args/kubelet.ts';
import { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import { Kubelet } from '../../src/node/kubelet/kubelet.ts';
import { type KubeletLimits, kubeletLimits } from '../../src/node/kubelet/limits.ts';
import type { NodeSituation } from '../../src/node/kubelet/node/node-flows.ts';
import { defaultNodeCapacity, type NodeDescription, ownLabels } from '../../src/node/kubelet/node/node-object.ts';
import { staticPodsOf } from '../../src/node/kubelet/node/static-pods.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { ApiChanges } from './api-changes.ts';
import { ApiWrites } from './api-writes.ts';
import { PodEvents } from './pod-events.ts';
import { Relays } from './relays.ts';
import { Replies } from './replies.ts';
import { RuntimeConnection } from './runtime-connection.ts';
import { StagePlayer } from './stage-player.ts';

export interface KubeletParts {
  readonly api: ApiConnection;
  readonly kubelet: Kubelet;
  readonly runtime: RuntimeConnection;
  readonly node: NodeSituation;
  readonly apiChanges: ApiChanges;
  readonly writes: ApiWrites;
  readonly events: PodEvents;
  readonly stages: StagePlayer;
  readonly relays: Relays;
  readonly nodeReplies: Replies;
  /** Log lines about errors in the manifests of static pods. */
  readonly problems: readonly Effect[];
}

export function makeParts(context: StreamContext<KubeletArgs>): KubeletParts {
  const { args, now } = context;
  const limits: KubeletLimits = { ...kubeletLimits, ...args.limits };
  const description: NodeDescription = { capacity: defaultNodeCapacity, ...args.node };
  const { name, address, allocatable = description.capacity } = description;
  const labels = { ...description.labels, ...ownLabels(description) };
  const { pods: staticPods, problems } = staticPodsOf(description.staticPods ?? [], name);
  const names = args.resolver === undefined ? {} : { resolver: args.resolver };
  const { tokenFiles, notSimulated } = args;
  const kubelet = new Kubelet({
    nodeName: name,
    hostIp: address,
    limits,
    allocatable,
    labels,
    staticPods,
    tokenFiles,
    notSimulated,
    ...names,
  });
  const api = connect(context, limits);
  const runtime = new RuntimeConnection(args.runtime, kubelet, limits.runtimeRetryMs, context);
  const events = new PodEvents(name, api.client, limits, context);
  const stages = new StagePlayer({ api: api.client, limits, events, addresses: () => kubelet.addresses }, context);
  const node: NodeSituation = {
    api: api.client,
    description,
    limits,
    runtime: () => runtime.health,
    volumesInUse: () => kubelet.volumesInUse(),
    troubles: () => kubelet,
    wallMs: () => now().wallMs,
    runtimePath: args.runtime,
    node: null,
    images: null,
  };
  return {
    api,
    kubelet,
    runtime,
    node,
    apiChanges: new ApiChanges({ api, kubelet, stages, node }, context),
    writes: new ApiWrites(api.client, kubelet, limits, context),
    events,
    stages,
    relays: new Relays(args.runtime, kubelet, stages.pods, context),
    nodeReplies: new Replies(kubelet, node, context),
    problems: problems.map((problem) => {
      return { type: 'log', level: 'warn', message: 'a static pod is left out', fields: { problem } };
    }),
  };
}

/**
 * Returns the connection to the API servers. Kubelets prefer different API servers, so that the load is distributed.
 */
function connect(context: StreamContext<KubeletArgs>, limits: KubeletLimits): ApiConnection {
  const { args, args$, random } = context;
  const preferred = random.integer(0, args.apiServers.length - 1);
  const servers$ = args$.pipe(
    map(({ apiServers }) => {
      const first = preferred % apiServers.length;
      return [...apiServers.slice(first), ...apiServers.slice(0, first)];
    }),
  );
  const user = `system:node:${args.node.name}`;
  const credentials = { type: 'component', user, groups: ['system:nodes', 'system:masters'] } as const;
  // Large clusters renew node Leases less often. Bookmarks are slowed down by the same factor.
  const bookmarkFactor = Math.ceil(limits.leaseRenewMs / kubeletLimits.leaseRenewMs);
  // Thousands of watches that move at once would hold up the new leaders, or overflow the next API server's mailbox.
  const reconnectSpreadMs = limits.isStaggered ? limits.apiRetryMs : 0;
  const { withoutShortcuts = [] } = args;
  const userAgent = 'kubelet/v1.36.0';
  return new ApiConnection(
    { servers$, credentials, userAgent, bookmarkFactor, reconnectSpreadMs, withoutShortcuts },
    context,
  );
}
