/**
 * Functions for operators on @kubernetes/client-node, in the style of their users: an informer that restarts, and a
 * queue of names.
 */
import { type KubeConfig, type KubernetesObject, makeInformer } from '@kubernetes/client-node';
import type { Cluster } from '../../../src/index.ts';
import type { ControllerContext } from '../../../src/lab.ts';

export type Tree = ReturnType<typeof JSON.parse>;
export type OperatorContext = Pick<ControllerContext, 'sleep' | 'signal'> & { readonly config: KubeConfig };

export interface Operator {
  readonly name: string;
  /**
   * Installs what the operator needs besides itself, and returns what ends it; `isReal`: into a cluster that has
   * sockets.
   */
  readonly install: (cluster: Cluster, isReal: boolean) => Promise<() => void>;
  readonly run: (context: OperatorContext) => Promise<void>;
  /** Makes work for it; `killLeader` is called in the middle. Throws if anything is not as it should be in the end. */
  readonly trial: (cluster: Cluster, killLeader: () => Promise<void>) => Promise<void>;
}

export interface Work<T extends KubernetesObject> {
  readonly config: KubeConfig;
  readonly path: string;
  readonly list: () => Promise<{ readonly items: T[] }>;
  /** Brings one object in line; may fail, and is then called again. */
  readonly reconcile: (object: T) => Promise<void>;
}

const retryMs = 200;

/**
 * Calls `reconcile` for each object that came or changed, one after another, until it succeeds for the newest state.
 */
export async function work<T extends KubernetesObject>(
  { sleep, signal }: OperatorContext,
  { config, path, list, reconcile }: Work<T>,
): Promise<void> {
  const informer = makeInformer<T>(config, path, list as never);
  const waiting = new Map<string, T>();
  let isWorking = false;
  const workOff = async (): Promise<void> => {
    if (isWorking) return;
    isWorking = true;
    for (let next = first(waiting); next !== undefined && !signal.aborted; next = first(waiting)) {
      const [name, object] = next;
      waiting.delete(name);
      try {
        await reconcile(object);
      } catch {
        if (!waiting.has(name)) waiting.set(name, informer.get(name, object.metadata?.namespace) ?? object);
        await sleep(retryMs);
      }
    }
    isWorking = false;
  };
  const start = async (): Promise<void> => {
    while (!signal.aborted) {
      try {
        return await informer.start();
      } catch {
        await sleep(retryMs);
      }
    }
  };
  const take = (object: T): void => {
    waiting.set(object.metadata?.name ?? '', object);
    void workOff();
  };
  informer.on('add', take);
  informer.on('update', take);
  informer.on('error', async () => {
    await sleep(retryMs);
    await start();
  });
  signal.addEventListener('abort', () => void informer.stop());
  await start();
}

function first<Key, Value>(map: ReadonlyMap<Key, Value>): [Key, Value] | undefined {
  return map.entries().next().value;
}

/** Resolves with the reply, or with undefined if the server refuses with `code`. */
export async function unless<T>(code: number, reply: Promise<T>): Promise<T | undefined> {
  try {
    return await reply;
  } catch (error) {
    if ((error as { readonly code?: number }).code === code) return undefined;
    throw error;
  }
}

export function ownerOf({ apiVersion = '', kind = '', metadata }: KubernetesObject): Tree {
  return { apiVersion, kind, name: metadata?.name, uid: metadata?.uid, controller: true, blockOwnerDeletion: true };
}
