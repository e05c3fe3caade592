/**
 * Keeps the list of a machine's nodes in the store, so that it is wherever the Node objects are: in a data directory,
 * in an etcd, in a snapshot, and in the log that survives a recovery.
 */
import { groupLabel } from '../../control-plane/controllers/nodeautoscaler/plan-nodes.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import { labelsOf, nameOf } from '../../kubernetes/api/object-meta.ts';
import { machineLabel } from '../../kubernetes/kinds/node/machine-label.ts';
import { type StoreClient, type StoreRequestOptions, textOf } from '../../store/client/store-client.ts';
import { StoreRequestError } from '../../store/client/store-request-error.ts';
import type { ListedNode, NodeList, NodeNumbers } from '../topology/core/node-list.ts';
import { nodeIndex, nodeName } from '../topology/names.ts';

export class SavedNodes {
  readonly #store: StoreClient;
  readonly #key: string;
  /** The write that is under way, or the last one. */
  #writing: Promise<void> = Promise.resolve();
  /** The write that follows it. */
  #queued: Promise<void> | null = null;

  constructor(store: StoreClient, machine: number) {
    this.#store = store;
    this.#key = `/threemaster/nodes/${machine}`;
  }

  /** Resolves with null if the store has no list. */
  async read(options: StoreRequestOptions): Promise<NodeList | null> {
    const found = await this.#store.get(this.#key, options);
    return found === undefined ? null : (JSON.parse(textOf(found)) as NodeList);
  }

  /** Saves what `list` returns when the write begins. Calls during a write share the next one. */
  save(list: () => NodeList, options: StoreRequestOptions = {}): Promise<void> {
    const begin = (): Promise<void> => {
      this.#queued = null;
      this.#writing = this.#write(list(), options);
      return this.#writing;
    };
    this.#queued ??= this.#writing.then(begin, begin);
    return this.#queued;
  }

  async #write(list: NodeList, options: StoreRequestOptions): Promise<void> {
    try {
      await this.#store.put(this.#key, JSON.stringify(list), options);
    } catch (error) {
      if (!(error instanceof StoreRequestError && error.code === 'noSpace')) throw error;
      // A full store still deletes. Without a list, the next start goes by the Node objects.
      await this.#store.delete(this.#key, options);
    }
  }
}

/**
 * Returns the list of the nodes that kubelets of this machine have registered, or null if there are none. It replaces
 * the saved list in data of earlier versions, and in snapshots of clusters without a data directory.
 */
export function registeredNodes(objects: readonly KubernetesObject[], { first, end }: NodeNumbers): NodeList | null {
  const nodes = objects.flatMap((object): ListedNode[] => {
    const name = nameOf(object);
    const index = nodeIndex(name);
    const { [groupLabel]: group, [machineLabel]: address } = labelsOf(object);
    const isOfKubelet = nodeName(index) === name && object.status?.nodeInfo?.machineID === name;
    const isOwn = address === undefined ? first === 0 : index >= first && index < end;
    return isOfKubelet && isOwn ? [group === undefined ? { index } : { index, group }] : [];
  });
  const last = nodes.sort((left, right) => left.index - right.index).at(-1);
  return last === undefined ? null : { nodes, next: last.index + 1 };
}
