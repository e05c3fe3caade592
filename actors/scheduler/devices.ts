/**
 * The caches of devices for the scheduler. They are filled when the first pod with a claim for devices arrives, so
 * clusters without such pods have no additional work.
 */
import { merge, mergeMap, type Observable, ReplaySubject, take, tap } from 'rxjs';
import type { ClusterEvent } from '../../src/control-plane/scheduler/cluster-event.ts';
import { resourceClaimAnnotation } from '../../src/control-plane/scheduler/devices/resource-claim.ts';
import type { Devices } from '../../src/control-plane/scheduler/listers.ts';
import { annotationsOf, controllerOf, nameOf, objectKey } from '../../src/kubernetes/api/object-meta.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { Change, Informer } from '../../src/kubernetes/informers/informer.ts';
import type { DeviceClass } from '../../src/kubernetes/kinds/deviceclass/types.ts';
import { deviceKey } from '../../src/kubernetes/kinds/devices/device-key.ts';
import { mayUseDevices, resourcesOf } from '../../src/kubernetes/kinds/devices/resource-name.ts';
import type { Pod } from '../../src/kubernetes/kinds/pod/types.ts';
import type { ResourceClaim } from '../../src/kubernetes/kinds/resourceclaim/types.ts';
import type { ResourceSlice } from '../../src/kubernetes/kinds/resourceslice/types.ts';

const group = { group: 'resource.k8s.io', version: 'v1' };
const others: ClusterEvent = { type: 'devicesChanged', claim: null };

export class DeviceCaches implements Devices {
  /** Fills the caches as soon as they are needed, while there is a subscription. */
  readonly events$: Observable<ClusterEvent>;
  readonly #claims: Informer<ResourceClaim>;
  readonly #classes: Informer<DeviceClass>;
  readonly #sliceCache: Informer<ResourceSlice>;
  readonly #wanted$ = new ReplaySubject<void>(1);
  #isWanted = false;
  #slices: readonly ResourceSlice[] | null = null;

  constructor(api: ApiConnection) {
    const indexes = { device: devicesOf, pod: podOf };
    this.#claims = api.informer<ResourceClaim>({ resource: { ...group, resource: 'resourceclaims' }, indexes });
    this.#classes = api.informer<DeviceClass>({
      resource: { ...group, resource: 'deviceclasses' },
      indexes: { resource: (each) => [...resourcesOf(each)] },
    });
    this.#sliceCache = api.informer<ResourceSlice>({ resource: { ...group, resource: 'resourceslices' } });
    const claimEvents$ = api.changes$(this.#claims).pipe(mergeMap((changes) => changes.flatMap(meaningOf)));
    const classEvents$ = api.changes$(this.#classes).pipe(mergeMap((changes) => (changes.length > 0 ? [others] : [])));
    const sliceEvents$ = api.changes$(this.#sliceCache).pipe(
      tap(() => {
        this.#slices = null;
      }),
      mergeMap((changes) => (changes.length > 0 ? [others] : [])),
    );
    this.events$ = this.#wanted$.pipe(
      take(1),
      mergeMap(() => merge(claimEvents$, classEvents$, sliceEvents$)),
    );
  }

  /** Starts the watches if the pod is the first one that needs them. */
  watchIfNeeded(pod: Pod): void {
    if (this.#isWanted || !mayUseDevices(pod)) return;
    this.#isWanted = true;
    this.#wanted$.next();
  }

  /** Whether the caches are complete or not needed. */
  get areReady(): boolean {
    return !this.#isWanted || [this.#claims, this.#classes, this.#sliceCache].every(({ hasSynced }) => hasSynced);
  }

  get slices(): readonly ResourceSlice[] {
    this.#slices ??= [...this.#sliceCache.indexer.values()];
    return this.#slices;
  }

  claim(namespace: string, name: string): ResourceClaim | undefined {
    return this.#claims.get(`${namespace}/${name}`);
  }

  deviceClass(name: string): DeviceClass | undefined {
    return this.#classes.get(name);
  }

  classServing(resource: string): DeviceClass | undefined {
    const [first, ...others] = this.#classes.indexer.by('resource', resource);
    return others.reduce((best, each) => (isNewer(each, best) ? each : best), first as DeviceClass);
  }

  resourceClaim(podUid: string): ResourceClaim | undefined {
    return this.#claims.indexer.by('pod', podUid)[0];
  }

  claimsWith(device: string): readonly ResourceClaim[] {
    return this.#claims.indexer.by('device', device);
  }
}

/** Returns whether `left` is newer. If both were created in the same second, the name decides. */
function isNewer(left: DeviceClass, right: DeviceClass): boolean {
  const leftTime = left.metadata.creationTimestamp ?? '';
  const rightTime = right.metadata.creationTimestamp ?? '';
  return leftTime === rightTime ? nameOf(left) < nameOf(right) : leftTime > rightTime;
}

/** Returns the uid of the pod for which a ResourceClaim was created. */
function podOf(claim: ResourceClaim): string[] {
  const owner = controllerOf(claim);
  return owner !== undefined && annotationsOf(claim)[resourceClaimAnnotation] === 'true' ? [owner.uid] : [];
}

function devicesOf({ status }: ResourceClaim): string[] {
  const results = status?.allocation?.devices?.results ?? [];
  return [...new Set(results.filter(({ adminAccess }) => adminAccess !== true).map(deviceKey))];
}

/**
 * Returns the events for waiting pods. If a claim has lost its devices, any pod may fit now. Other changes concern only
 * the pods that use the claim.
 */
function meaningOf(change: Change<ResourceClaim>): readonly ClusterEvent[] {
  const former = change.type === 'updated' ? change.old : change.type === 'deleted' ? change.object : undefined;
  const isFreed = former?.status?.allocation !== undefined;
  if (isFreed && (change.type === 'deleted' || change.object.status?.allocation === undefined)) return [others];
  return change.type === 'deleted' ? [] : [{ type: 'devicesChanged', claim: objectKey(change.object) }];
}
