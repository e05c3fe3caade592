/**
 * Gives scheduler plugins access to objects other than nodes and pods, such as Services, claims and volumes. The
 * scheduler actor keeps them in informer caches, like the listers of kube-scheduler, and calls them the "surroundings".
 */
import { EMPTY, merge, mergeMap, type Observable, of } from 'rxjs';
import type { ClusterEvent } from '../../src/control-plane/scheduler/cluster-event.ts';
import type { Devices, Listers, Storage } from '../../src/control-plane/scheduler/listers.ts';
import type { PodInfo } from '../../src/control-plane/scheduler/pod-info.ts';
import type { PodTerm } from '../../src/control-plane/scheduler/pod-term.ts';
import {
  controllerOf,
  type KubeObject,
  labelsOf,
  nameOf,
  namespaceOf,
  type StringMap,
} from '../../src/kubernetes/api/object-meta.ts';
import {
  compileLabelSelector,
  type LabelSelector,
  type LabelSelectorSpec,
  labelSelector,
  labelSelectorOfMap,
  matchesLabels,
} from '../../src/kubernetes/api/selectors/label-selector.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { Informer } from '../../src/kubernetes/informers/informer.ts';
import { revisionOf } from '../../src/kubernetes/informers/watch-event.ts';
import type { CSINode } from '../../src/kubernetes/kinds/csinode/strategy.ts';
import type { PersistentVolume } from '../../src/kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../src/kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { PodDisruptionBudget } from '../../src/kubernetes/kinds/poddisruptionbudget/strategy.ts';
import type { Service } from '../../src/kubernetes/kinds/service/types.ts';
import type { StorageClass } from '../../src/kubernetes/kinds/storageclass/strategy.ts';

/** A controller of pods with its selector. */
export interface Selecting extends KubeObject {
  readonly spec?: { readonly selector?: LabelSelectorSpec };
}

export interface SurroundingInformers {
  readonly namespaces: Informer;
  /** Indexed by `namespace`. */
  readonly services: Informer<Service>;
  /** By the kind of the controllers. */
  readonly controllers: ReadonlyMap<string, Informer<Selecting>>;
  /** Indexed by `namespace`. */
  readonly budgets: Informer<PodDisruptionBudget>;
  readonly claims: Informer<PersistentVolumeClaim>;
  /** Indexed by `class`. */
  readonly volumes: Informer<PersistentVolume>;
  readonly classes: Informer<StorageClass>;
  readonly csiNodes: Informer<CSINode>;
}

const core = { group: '', version: 'v1' };
const apps = { group: 'apps', version: 'v1' };
const policy = { group: 'policy', version: 'v1' };
const storage = { group: 'storage.k8s.io', version: 'v1' };
const byNamespace = { namespace: (object: KubeObject): string[] => [namespaceOf(object)] };

/**
 * The caches of all objects other than nodes and pods that plugins read, and the meaning of their changes for waiting
 * pods.
 */
export class SurroundingCaches implements SurroundingInformers {
  readonly namespaces: Informer;
  readonly services: Informer<Service>;
  readonly controllers: ReadonlyMap<string, Informer<Selecting>>;
  readonly budgets: Informer<PodDisruptionBudget>;
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly volumes: Informer<PersistentVolume>;
  readonly classes: Informer<StorageClass>;
  readonly csiNodes: Informer<CSINode>;
  /** Fills the caches while there is a subscription. */
  readonly events$: Observable<ClusterEvent>;

  constructor(api: ApiConnection) {
    this.namespaces = api.informer({ resource: { ...core, resource: 'namespaces' }, output: 'metadata' });
    this.services = api.informer<Service>({ resource: { ...core, resource: 'services' }, indexes: byNamespace });
    const replicaSets = api.informer<Selecting>({ resource: { ...apps, resource: 'replicasets' } });
    const statefulSets = api.informer<Selecting>({ resource: { ...apps, resource: 'statefulsets' } });
    this.controllers = new Map([
      ['ReplicaSet', replicaSets],
      ['StatefulSet', statefulSets],
    ]);
    const budgets = { ...policy, resource: 'poddisruptionbudgets' };
    this.budgets = api.informer<PodDisruptionBudget>({ resource: budgets, indexes: byNamespace });
    this.claims = api.informer<PersistentVolumeClaim>({ resource: { ...core, resource: 'persistentvolumeclaims' } });
    this.volumes = api.informer<PersistentVolume>({
      resource: { ...core, resource: 'persistentvolumes' },
      indexes: { class: ({ spec }) => [spec?.storageClassName ?? ''] },
    });
    this.classes = api.informer<StorageClass>({ resource: { ...storage, resource: 'storageclasses' } });
    this.csiNodes = api.informer<CSINode>({ resource: { ...storage, resource: 'csinodes' } });
    const mean = <T extends KubeObject>(informer: Informer<T>, event: ClusterEvent | null): Observable<ClusterEvent> =>
      api.changes$(informer).pipe(
        mergeMap((changes) => {
          const last = changes.at(-1);
          return last !== undefined && event !== null ? of({ ...event, revision: revisionOf(last.object) }) : EMPTY;
        }),
      );
    const storageChanged: ClusterEvent = { type: 'storageChanged' };
    const surroundingsChanged: ClusterEvent = { type: 'surroundingsChanged' };
    this.events$ = merge(
      mean(this.namespaces, surroundingsChanged),
      mean(this.services, surroundingsChanged),
      mean(replicaSets, surroundingsChanged),
      mean(statefulSets, surroundingsChanged),
      mean(this.budgets, null),
      mean(this.claims, storageChanged),
      mean(this.volumes, storageChanged),
      mean(this.classes, storageChanged),
      mean(this.csiNodes, storageChanged),
    );
  }

  get haveSynced(): boolean {
    const { namespaces, services, controllers, budgets, claims, volumes, classes, csiNodes } = this;
    const all = [namespaces, services, ...controllers.values(), budgets, claims, volumes, classes, csiNodes];
    return all.every(({ hasSynced }) => hasSynced);
  }
}

class InformedStorage implements Storage {
  readonly #informers: SurroundingInformers;

  constructor(informers: SurroundingInformers) {
    this.#informers = informers;
  }

  claim(namespace: string, name: string): PersistentVolumeClaim | undefined {
    return this.#informers.claims.get(`${namespace}/${name}`);
  }

  volume(name: string): PersistentVolume | undefined {
    return this.#informers.volumes.get(name);
  }

  volumesOf(storageClassName: string): readonly PersistentVolume[] {
    const found = [...this.#informers.volumes.indexer.by('class', storageClassName)];
    return found.sort((left, right) => (nameOf(left) < nameOf(right) ? -1 : 1));
  }

  storageClass(name: string): StorageClass | undefined {
    return this.#informers.classes.get(name);
  }

  csiNode(name: string): CSINode | undefined {
    return this.#informers.csiNodes.get(name);
  }
}

export class InformerListers implements Listers {
  readonly storage: Storage;
  readonly devices: Devices;
  readonly #informers: SurroundingInformers;

  constructor(informers: SurroundingInformers, devices: Devices) {
    this.#informers = informers;
    this.devices = devices;
    this.storage = new InformedStorage(informers);
  }

  budgets(namespace: string): readonly PodDisruptionBudget[] {
    return this.#informers.budgets.indexer.by('namespace', namespace);
  }

  namespaceLabels(namespace: string): StringMap {
    const object = this.#informers.namespaces.get(namespace);
    return object === undefined ? {} : labelsOf(object);
  }

  namespacesOf({ namespaces, namespaceSelector }: PodTerm): readonly string[] {
    if (namespaceSelector === null) return namespaces;
    const found = new Set(namespaces);
    for (const namespace of this.#informers.namespaces.indexer.values()) {
      if (matchesLabels(namespaceSelector, labelsOf(namespace))) found.add(nameOf(namespace));
    }
    return [...found];
  }

  /**
   * Returns the requirements of all Services that select the pod, and of its controller, in one selector. Models
   * helper.DefaultSelector.
   */
  ownerSelector(pod: PodInfo): LabelSelector | null {
    const requirements = this.#informers.services.indexer
      .by('namespace', pod.namespace)
      .map(({ spec }) => labelSelectorOfMap(spec?.selector ?? {}))
      .filter((selector) => selector.requirements.length > 0 && matchesLabels(selector, pod.labels))
      .flatMap((selector) => selector.requirements);
    const controller = controllerOf(pod.pod);
    const informer = controller === undefined ? undefined : this.#informers.controllers.get(controller.kind);
    const owner = informer?.get(`${pod.namespace}/${controller?.name ?? ''}`);
    if (owner?.spec?.selector !== undefined)
      requirements.push(...compileLabelSelector(owner.spec.selector).requirements);
    return requirements.length === 0 ? null : labelSelector(requirements);
  }
}
