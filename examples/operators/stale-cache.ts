/**
 * A typical bug of operators: trusting a cache before a change that cannot be undone. This operator deletes disks
 * without a claim. Disks and claims are ConfigMaps here. A claim is always created before its disk, but a cache may
 * receive it later. Then the operator deletes a disk that is in use.
 */
import type { V1ConfigMap } from '@kubernetes/client-node';
import { combineLatest, concatMap, filter, map, type Observable, scan } from 'rxjs';
import type { ApiClient, Cluster } from 'threemaster';
import type { Controller } from 'threemaster/lab';

export const wrong: Controller = ({ api }) =>
  combineLatest([cache$(api, 'disk'), cache$(api, 'claim')])
    .pipe(
      concatMap(async ([disks, claims]) => {
        for (const disk of unclaimed(disks, claims)) await deleteDisk(api, disk);
      }),
    )
    .forEach(() => {});

/** The cache only finds candidates. Before a deletion, the API server is asked for the current state. */
export const right: Controller = ({ api }) =>
  combineLatest([cache$(api, 'disk'), cache$(api, 'claim')])
    .pipe(
      concatMap(async ([disks, claims]) => {
        const suspects = unclaimed(disks, claims);
        if (suspects.length === 0) return;
        const present = await api.list<V1ConfigMap>('configmaps', { selector: 'type=claim' });
        for (const disk of unclaimed(suspects, present)) await deleteDisk(api, disk);
      }),
    )
    .forEach(() => {});

export async function scenario({ api }: Cluster): Promise<void> {
  for (const disk of ['disk-1', 'disk-2']) {
    await api.create(configMap(`claim-of-${disk}`, 'claim', { disk }));
    await api.create(configMap(disk, 'disk'));
  }
  await api.delete('configmap/claim-of-disk-1');
}

export async function check({ api }: Cluster): Promise<void> {
  const disks = await api.list('configmaps', { selector: 'type=disk' });
  const names = disks.map(({ metadata }) => metadata.name).join(', ');
  if (names !== 'disk-2') throw new Error(`disk-2 alone is claimed, and there are: ${names || 'none'}`);
}

/** The test for `threemaster lab fuzz`. */
export default { cluster: { nodes: 0 }, controller: wrong, scenario, check };

/** Emits all objects of a type: once after the initial list, and after each change. */
function cache$(api: ApiClient, type: string): Observable<V1ConfigMap[]> {
  const none = { objects: new Map<string, V1ConfigMap>(), isComplete: false };
  return api.watch<V1ConfigMap>('configmaps', { selector: `type=${type}` }).pipe(
    scan(({ objects, isComplete }, event) => {
      const name = event.object.metadata?.name ?? '';
      if (event.type === 'BOOKMARK') return { objects, isComplete: true };
      if (event.type === 'DELETED') objects.delete(name);
      else objects.set(name, event.object);
      return { objects, isComplete };
    }, none),
    filter(({ isComplete }) => isComplete),
    map(({ objects }) => [...objects.values()]),
  );
}

function unclaimed(disks: readonly V1ConfigMap[], claims: readonly V1ConfigMap[]): V1ConfigMap[] {
  return disks.filter(({ metadata }) => !claims.some(({ data }) => data?.['disk'] === metadata?.name));
}

async function deleteDisk(api: ApiClient, { metadata }: V1ConfigMap): Promise<void> {
  // It may already be deleted, because of an earlier event or before a restart.
  await api.delete(`configmap/${metadata?.name}`).catch((error: { readonly status?: { readonly code?: number } }) => {
    if (error.status?.code !== 404) throw error;
  });
}

function configMap(name: string, type: string, data: Readonly<Record<string, string>> = {}) {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: { type } }, data };
}
