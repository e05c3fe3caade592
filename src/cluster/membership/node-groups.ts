/**
 * Adds and removes the nodes of node groups. At regular intervals it lists nodes and pods, and carries out the plan of
 * src/control-plane/controllers/nodeautoscaler. It has no state of its own, so it can stop at any time.
 */

import {
  type GroupMember,
  type NodeAction,
  type NodeGroup,
  type NodeGroupTiming,
  planNodes,
} from '../../control-plane/controllers/nodeautoscaler/plan-nodes.ts';
import { nameOf, namespaceOf, uidOf } from '../../kubernetes/api/object-meta.ts';
import { StatusError } from '../../kubernetes/api/status.ts';
import type { Node } from '../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import { StoreRequestError } from '../../store/client/store-request-error.ts';
import type { ApiClient } from '../api/api-client.ts';
import type { ClusterFabric } from '../fabric/cluster-fabric.ts';

export interface NodeGroupsOptions {
  readonly groups: readonly NodeGroup[];
  readonly timing: NodeGroupTiming;
  readonly fabric: ClusterFabric;
  readonly api: ApiClient;
  readonly members: () => readonly GroupMember[];
  readonly add: (group: string) => Promise<unknown>;
  readonly remove: (node: string) => Promise<void>;
  /** Called for errors that are no replies of the API or the store, which are bugs. */
  readonly onError: (error: Error) => void;
}

export class NodeGroups {
  readonly #options: NodeGroupsOptions;
  #cancel: () => void = () => {};
  #isOver = false;
  #isReconciling = false;

  constructor(options: NodeGroupsOptions) {
    this.#options = options;
  }

  start(): void {
    const { fabric, timing } = this.#options;
    if (this.#isOver) return;
    this.#cancel = fabric.after(timing.intervalMs, () => this.reconcile(), { type: 'lookAfterNodeGroups' });
  }

  /** Carries out the plan now, and again at each interval. */
  reconcile(): void {
    this.#isReconciling = true;
    void this.#reconcile().then(() => {
      this.#isReconciling = false;
      this.start();
    });
  }

  /** Takes over the timing of `former`, when this cluster is a fork of its cluster. */
  restoreFrom(former: NodeGroups): void {
    if (former.#isReconciling) this.start();
  }

  /** Starts no more actions. */
  stop(): void {
    this.#isOver = true;
    this.#cancel();
  }

  async #reconcile(): Promise<void> {
    const { groups, timing, fabric, api, members } = this.#options;
    try {
      const nodes = (await api.list('nodes')) as Node[];
      const pods = (await api.list('pods', { namespace: '' })) as Pod[];
      const observed = { groups, timing, members: members(), nodes, pods, nowMs: fabric.wallMs() };
      for (const action of planNodes(observed)) {
        if (this.#isOver) return;
        await this.#carryOut(action);
      }
    } catch (error: unknown) {
      // The request was refused, or the cluster has no majority. The next round tries again.
      const isExpected = error instanceof StatusError || error instanceof StoreRequestError;
      if (!isExpected && !this.#isOver) this.#options.onError(error as Error);
    }
  }

  async #carryOut(action: NodeAction): Promise<void> {
    const { api, add, remove } = this.#options;
    switch (action.type) {
      case 'add':
        await add(action.group);
        return;
      case 'remove':
        return remove(action.node);
      case 'forget':
        await api.delete(`node/${action.node}`);
        return;
      case 'mark':
        await api.patch(`node/${action.node}`, action.patch as never);
        return;
      case 'evict': {
        const { pod } = action;
        // If a PodDisruptionBudget refuses the eviction of one pod, continue with the others.
        await api.evict(nameOf(pod), { namespace: namespaceOf(pod), uid: uidOf(pod) }).catch((error: unknown) => {
          if (!(error instanceof StatusError)) throw error;
        });
      }
    }
  }
}
