/**
 * Passes changes from the API to a kubelet. It watches its pods and its Node from the start, and other objects as long
 * as its pods refer to them.
 */
import { filter, map, type Observable, tap } from 'rxjs';
import { nameOf } from '../../src/kubernetes/api/object-meta.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { Informer } from '../../src/kubernetes/informers/informer.ts';
import { silently } from '../../src/kubernetes/informers/operators.ts';
import { TaskGroup } from '../../src/kubernetes/informers/task-group.ts';
import type { Node } from '../../src/kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../src/kubernetes/kinds/pod/types.ts';
import type { RuntimeClass } from '../../src/kubernetes/kinds/runtimeclass/strategy.ts';
import { type KubeletWork } from '../../src/node/kubelet/context/kubelet-work.ts';
import { keyOfNeed } from '../../src/node/kubelet/context/object-cache.ts';
import type { Kubelet } from '../../src/node/kubelet/kubelet.ts';
import type { NodeSituation } from '../../src/node/kubelet/node/node-flows.ts';
import { isTakenForDead } from '../../src/node/kubelet/node/node-object.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import { watchObject$ } from './object-watches.ts';
import type { StagePlayer } from './stage-player.ts';

export interface ApiChangesParts {
  readonly api: ApiConnection;
  readonly kubelet: Kubelet;
  readonly stages: StagePlayer;
  readonly node: NodeSituation;
}

const core = { group: '', version: 'v1' };

export class ApiChanges {
  readonly #parts: ApiChangesParts;
  readonly #context: StreamContext;
  readonly #pods: Informer<Pod>;
  readonly #nodes: Informer<Node>;
  readonly #watches = new TaskGroup();
  #hasBegun = false;

  constructor(parts: ApiChangesParts, context: StreamContext) {
    const { api, node } = parts;
    const { name } = node.description;
    this.#parts = parts;
    this.#context = context;
    this.#pods = api.informer({ resource: { ...core, resource: 'pods' }, fieldSelector: `spec.nodeName=${name}` });
    this.#nodes = api.informer({ resource: { ...core, resource: 'nodes' }, fieldSelector: `metadata.name=${name}` });
  }

  /** Passes all changes to the kubelet. Calls `onTakenForDead` when the control plane considers the node dead. */
  learnt$(onTakenForDead: () => void): Observable<never> {
    return silently(this.#podChanges$(), this.#nodeChanges$(onTakenForDead), this.#watches.running$);
  }

  /** Starts and ends the watches of the objects that pods refer to. */
  update({ opened, closed }: KubeletWork): void {
    const { api, kubelet } = this.#parts;
    for (const need of [...closed, ...opened]) this.#watches.end(keyOfNeed(need));
    for (const need of opened)
      this.#watches.start(keyOfNeed(need), () => watchObject$(need, kubelet, api, this.#context));
    if (kubelet.wantsHandlers) this.#watches.start('handlers', () => this.#handlers$());
  }

  /**
   * The kubelet admits pods by the taints and labels of its node. The Node object may be missing, because the kubelet
   * creates it.
   */
  #beginIfSynced(): void {
    if (this.#hasBegun || !this.#pods.hasSynced || !this.#nodes.hasSynced) return;
    this.#hasBegun = true;
    this.#parts.kubelet.begin(this.#context.now());
  }

  #podChanges$(): Observable<unknown> {
    const { api, kubelet, stages } = this.#parts;
    const { now } = this.#context;
    return api.changes$(this.#pods).pipe(
      tap((changes) => {
        for (const change of changes) {
          if (stages.pods.owns(change.object)) stages.learn(change);
          else if (change.type === 'deleted') kubelet.podDeleted(change.object, now());
          else kubelet.podSet(change.object, now());
        }
        this.#beginIfSynced();
      }),
    );
  }

  #nodeChanges$(onTakenForDead: () => void): Observable<unknown> {
    const { api, kubelet, node } = this.#parts;
    return api.changes$(this.#nodes).pipe(
      tap((changes) => {
        for (const { type, object } of changes) {
          node.node = type === 'deleted' ? null : object;
          if (type === 'deleted') continue;
          kubelet.nodeSet(object, this.#context.now());
          if (isTakenForDead(object)) onTakenForDead();
        }
        this.#beginIfSynced();
      }),
    );
  }

  /** Passes on the handlers of RuntimeClasses. */
  #handlers$(): Observable<unknown> {
    const { api, kubelet } = this.#parts;
    const { now } = this.#context;
    const resource = { group: 'node.k8s.io', version: 'v1', resource: 'runtimeclasses' };
    const classes = api.informer<RuntimeClass>({ resource });
    return api.changes$(classes).pipe(
      filter(() => classes.hasSynced),
      map(() => new Map(Array.from(classes.indexer.values(), (each) => [nameOf(each), each.handler] as const))),
      tap((handlers) => kubelet.handlersKnown(handlers, now())),
    );
  }
}
