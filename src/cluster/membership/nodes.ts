/** Adds and removes worker nodes, and records the group of each. */
import type { GroupMember } from '../../control-plane/controllers/nodeautoscaler/plan-nodes.ts';
import { isNotFound } from '../../kubernetes/api/status-errors.ts';
import { requestTimeoutMs } from '../../kubernetes/client/attempts.ts';
import type { ApiClient } from '../api/api-client.ts';
import type { Faults } from '../fabric/faults.ts';
import type { Launcher } from '../fabric/launcher.ts';
import { type CheckedOptions, ClusterOptionsError } from '../options/options.ts';
import { firstOfMachine, nodeIndex, nodeName } from '../topology/names.ts';
import type { ThreadDesign } from '../topology/topology.ts';

export interface NodesSources {
  readonly options: CheckedOptions;
  readonly launcher: Launcher;
  readonly faults: Faults;
  readonly api: ApiClient;
  /** Returns the thread of node number `index`. `group` is the group of the node, if it has one. */
  readonly designNode: (index: number, group?: string) => ThreadDesign;
}

export class Nodes {
  readonly #sources: NodesSources;
  readonly #names: string[];
  /** The group by node name, only for nodes that belong to a group. */
  readonly #groupOf = new Map<string, string>();
  #next: number;

  constructor(sources: NodesSources) {
    this.#sources = sources;
    const { nodes, machine } = sources.options;
    const first = firstOfMachine(machine).node;
    this.#next = first + nodes;
    this.#names = Array.from({ length: nodes }, (_, index) => nodeName(first + index));
  }

  /** Takes over the nodes of `former`, when this cluster is a fork of its cluster. */
  inherit(former: Nodes): void {
    this.#names.splice(0, this.#names.length, ...former.#names);
    for (const [name, group] of former.#groupOf) this.#groupOf.set(name, group);
    this.#next = former.#next;
  }

  /** Returns the threads of all nodes. Nodes that share a thread are listed as if each had its own. */
  designs(): readonly ThreadDesign[] {
    return this.#names.map((name) => this.#sources.designNode(nodeIndex(name), this.#groupOf.get(name)));
  }

  names(): string[] {
    return [...this.#names];
  }

  /** Returns the nodes that belong to a group. */
  grouped(): GroupMember[] {
    return [...this.#groupOf].map(([name, group]) => ({ name, group }));
  }

  /** Adds a node, to `group` if it is not empty, and returns the name of the node. */
  async add(group = ''): Promise<string> {
    const { launcher, designNode, options } = this.#sources;
    if (group !== '' && !options.nodeGroups.some(({ name }) => name === group)) {
      throw new ClusterOptionsError(`no node group ${group}`);
    }
    const index = this.#next;
    const name = nodeName(index);
    this.#next += 1;
    this.#names.push(name);
    if (group !== '') this.#groupOf.set(name, group);
    await launcher.add(designNode(index, group));
    return name;
  }

  /** Removes a node and its Node object permanently. */
  async remove(name: string): Promise<void> {
    const { launcher, faults, api } = this.#sources;
    if (!this.#names.includes(name)) {
      throw new ClusterOptionsError(`no node ${name}; there are ${this.#names.join(', ')}`);
    }
    const target = faults.target(name);
    this.#names.splice(this.#names.indexOf(name), 1);
    this.#groupOf.delete(name);
    if (target.type === 'threads') await launcher.remove(target.threads.map((thread) => thread.name));
    else await launcher.removeActors(target.thread.name, target.paths);
    try {
      await api.delete(`node/${name}`, { timeoutMs: requestTimeoutMs });
    } catch (error) {
      // The node was removed before it had registered.
      if (!isNotFound(error)) throw error;
    }
  }
}
