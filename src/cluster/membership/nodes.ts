/** Adds and removes worker nodes, and brings them back when a cluster whose data survive the process starts again. */

import { stoppedText } from '../../base/wait-messages.ts';
import type { GroupMember } from '../../control-plane/controllers/nodeautoscaler/plan-nodes.ts';
import { isNotFound, serviceUnavailable } from '../../kubernetes/api/status-errors.ts';
import { requestTimeoutMs } from '../../kubernetes/client/attempts.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import type { ThreadDesign } from '../../runtime/fabric/topology.ts';
import type { StoreClient } from '../../store/client/store-client.ts';
import type { ApiClient } from '../api/api-client.ts';
import { hasCondition } from '../api/waits.ts';
import type { Faults } from '../fabric/faults.ts';
import type { LifecycleQueue } from '../fabric/lifecycle-queue.ts';
import { type CheckedOptions, ClusterOptionsError } from '../options/options.ts';
import { assertKubernetes } from '../options/without-kubernetes.ts';
import {
  type NodeList,
  type NodeNumbers,
  nodesForStart,
  withNewNode,
  withoutNode,
} from '../topology/core/node-list.ts';
import { nodeIndex, nodeName, nodeNumbersOf } from '../topology/names.ts';
import { areNodesSaved, sharingThreads } from '../topology/nodes.ts';
import { deletionsAtOnce, NodeTombstones } from './node-tombstones.ts';
import { registeredNodes, SavedNodes } from './saved-nodes.ts';

export interface NodesSources {
  readonly options: CheckedOptions;
  readonly launcher: Launcher;
  readonly queue: LifecycleQueue;
  readonly faults: Faults;
  readonly api: ApiClient;
  readonly store: StoreClient;
  /** Returns the thread of node number `index`. `group` is the group of the node, if it has one. */
  readonly designNode: (index: number, group?: string) => ThreadDesign;
}

export interface NodesRestore {
  /** The option `nodes`, or undefined if it was left out. */
  readonly count: number | undefined;
  /** False if the store is known to be empty. */
  readonly hasData: boolean;
  readonly timeoutMs: number;
  /** Resolves when an API server is ready. */
  readonly untilServing: () => Promise<unknown>;
}

export class Nodes {
  readonly #sources: NodesSources;
  readonly #numbers: NodeNumbers;
  /** Null if the data end with the process. */
  readonly #saved: SavedNodes | null;
  readonly #tombstones: NodeTombstones;
  /** The group of each node in the topology, or an empty string. */
  #groupOf = new Map<string, string>();
  /** What is saved. It also has the nodes that are being added or removed. */
  #list: NodeList;

  constructor(sources: NodesSources) {
    const { options, store, queue } = sources;
    this.#sources = sources;
    this.#numbers = nodeNumbersOf(options);
    this.#saved = areNodesSaved(options) ? new SavedNodes(store, options.machine) : null;
    this.#tombstones = new NodeTombstones(store, queue);
    const { first } = this.#numbers;
    const nodes = Array.from({ length: options.nodes }, (_, index) => ({ index: first + index }));
    this.#list = { count: options.nodes, nodes, next: first + options.nodes };
    if (this.#saved === null) this.#groupOf = groupsOf(this.#list);
  }

  /** Takes over the nodes of `former`, when this cluster is a fork of its cluster. */
  restoreFrom(former: Nodes): void {
    this.#groupOf = new Map(former.#groupOf);
    this.#list = former.#list;
  }

  /**
   * Reads the nodes of the last run, applies the options of this start, and saves the result. The store must have a
   * leader. `addToTopology` then adds the nodes.
   */
  async restore({ count, hasData, timeoutMs, untilServing }: NodesRestore): Promise<NodeList> {
    const { api, options } = this.#sources;
    const saved = hasData ? ((await this.#saved?.read({ timeoutMs })) ?? null) : null;
    if (hasData) await this.#tombstones.clear(this.#numbers, { timeoutMs });
    if (hasData && saved === null) await untilServing();
    const known = saved ?? (hasData ? registeredNodes(await api.list('nodes'), this.#numbers) : null);
    if (known !== null) this.#list = nodesForStart(known, this.#numbers, { count, groups: options.nodeGroups });
    // Without the node controller nobody manages Node objects, so such a start leaves them alone.
    if (saved !== null && options.controllers.includes('node-controller')) {
      const kept = groupsOf(this.#list);
      const dropped = [...groupsOf(saved).keys()].filter((name) => !kept.has(name));
      if (dropped.length > 0) await untilServing();
      while (dropped.length > 0)
        await Promise.all(dropped.splice(0, deletionsAtOnce).map((name) => this.#deleteObject(name)));
    }
    if (JSON.stringify(saved) !== JSON.stringify(this.#list)) await this.#saved?.save(() => this.#list, { timeoutMs });
    return this.#list;
  }

  /** Adds the restored nodes to the topology, without starting them. */
  addToTopology(nodesPerThread: number): void {
    this.#groupOf = groupsOf(this.#list);
    for (const design of sharingThreads(this.designs(), nodesPerThread)) this.#sources.launcher.addAsKilled(design);
  }

  /** Saves the list of nodes, if the data survive the process. */
  async save(): Promise<void> {
    await this.#saved?.save(() => this.#list);
  }

  /** Returns the threads of all nodes. Nodes that share a thread are listed as if each had its own. */
  designs(): readonly ThreadDesign[] {
    return [...this.#groupOf].map(([name, group]) => this.#sources.designNode(nodeIndex(name), group));
  }

  /** True while a node is being added or removed. */
  get isChanging(): boolean {
    return this.#list.nodes.some(({ index }) => this.#sources.queue.isChanging(nodeName(index)));
  }

  names(): string[] {
    return [...this.#groupOf.keys()];
  }

  /** Returns the nodes that belong to a group. */
  grouped(): GroupMember[] {
    return [...this.#groupOf].flatMap(([name, group]) => (group === '' ? [] : [{ name, group }]));
  }

  /** Adds a node, to `group` if it is not empty, and returns the name of the node. */
  async add(group = ''): Promise<string> {
    const { options, queue } = this.#sources;
    queue.assertOpen('addNode');
    assertKubernetes(options, 'addNode');
    if (group !== '' && !options.nodeGroups.some(({ name }) => name === group)) {
      throw new ClusterOptionsError(`no node group ${group}`);
    }
    const { next } = this.#list;
    this.#list = withNewNode(this.#list, this.#numbers, group);
    const { index } = this.#list.nodes.at(-1) as NodeList['nodes'][number];
    await queue.change('addNode', nodeName(index), () => this.#add(index, group, index < next));
    return nodeName(index);
  }

  async #add(index: number, group: string, isNameReused: boolean): Promise<void> {
    const { launcher, designNode, queue } = this.#sources;
    const name = nodeName(index);
    try {
      if (isNameReused) await this.#tombstones.remove(name);
      // The node is saved before it registers, so that a kill leaves no Node object without a node.
      if (this.#saved !== null) await this.save();
    } catch (error) {
      this.#list = withoutNode(this.#list, index);
      throw error;
    }
    await queue.step('addNode', [name], () => {
      this.#groupOf.set(name, group);
      return launcher.add(designNode(index, group));
    });
  }

  /** Removes a node and its Node object permanently. If that has failed halfway, another call finishes it. */
  async remove(name: string): Promise<void> {
    const { options, queue } = this.#sources;
    assertKubernetes(options, 'removeNode');
    const isOwn = this.#list.nodes.some(({ index }) => nodeName(index) === name);
    const stopped = (): Error => serviceUnavailable(stoppedText(`the removal of ${name}`));
    await queue.change(stopped, name, () => (isOwn ? this.#remove(name) : this.#removeForeign(name)));
  }

  async #remove(name: string): Promise<void> {
    const { launcher, faults, queue } = this.#sources;
    const removed = this.#list.nodes.filter(({ index }) => nodeName(index) === name);
    // An earlier call has removed it.
    if (removed.length === 0) return;
    await queue.step('removeNode', [name], async () => {
      if (!this.#groupOf.delete(name)) return;
      const target = faults.target(name);
      if (target.type === 'threads') await launcher.remove(target.threads.map((thread) => thread.name));
      else await launcher.removeActors(target.thread.name, target.paths);
    });
    await this.#tombstones.add(name);
    // The Node object is deleted before the list is saved, so that a kill leaves no Node object without a node.
    await this.#deleteObject(name);
    this.#list = withoutNode(this.#list, nodeIndex(name));
    if (this.#saved === null) return;
    await this.save().catch((error: unknown) => {
      this.#list = { ...this.#list, nodes: [...this.#list.nodes, ...removed] };
      throw error;
    });
  }

  /** Removes the Node object of a machine that is gone. */
  async #removeForeign(name: string): Promise<void> {
    const { api, options } = this.#sources;
    const node = options.bind === null ? null : await api.get(`node/${name}`).catch(nullIfNotFound);
    if (node === null) throw new ClusterOptionsError(`no node ${name}; the nodes are ${this.names().join(', ')}`);
    if (hasCondition(node, 'Ready')) {
      throw new ClusterOptionsError(`${name} is Ready and runs on another machine: remove it on that machine`);
    }
    await this.#deleteObject(name);
  }

  /** There is no Node object if the node has not registered yet. */
  #deleteObject(name: string): Promise<unknown> {
    return this.#sources.api.delete(`node/${name}`, { timeoutMs: requestTimeoutMs }).catch(nullIfNotFound);
  }
}

function groupsOf({ nodes }: NodeList): Map<string, string> {
  return new Map(nodes.map(({ index, group = '' }) => [nodeName(index), group]));
}

function nullIfNotFound(error: unknown): null {
  if (!isNotFound(error)) throw error;
  return null;
}
