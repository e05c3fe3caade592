/**
 * Stands in for the kubelets of both servers, so that pods behave in the same way. The image of a pod says what becomes
 * of it: `ready…`, `unready`, `succeeds`, or `fails-INDEXES`, which fails with code 3 at these indexes and else succeeds.
 */
import type { Request, Tree } from '../request.ts';
import type { Place } from './scenario.ts';

const since = '2020-01-01T00:00:00Z';

/** Returns the requests that give new pods their status. */
export function podUpdates(place: Place, objects: readonly Tree[]): Request[] {
  return objects
    .filter(({ kind, status, metadata }) => kind === 'Pod' && status.phase === 'Pending' && !metadata.deletionTimestamp)
    .map((pod) =>
      place.patch('Pod', `${pod.metadata.name}/status`, {
        metadata: { uid: pod.metadata.uid },
        status: podStatus(pod),
      }),
    );
}

export function readiness(isReady: boolean): Tree {
  return { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: since }] };
}

export function ending(exitCode: number): Tree {
  const state = { terminated: { exitCode, finishedAt: since } };
  const container = { name: 'main', image: 'any', imageID: '', ready: false, restartCount: 0, state };
  return { phase: exitCode === 0 ? 'Succeeded' : 'Failed', ...readiness(false), containerStatuses: [container] };
}

function podStatus({ metadata, spec }: Tree): Tree {
  const [{ image }] = spec.containers;
  const index = metadata.annotations?.['batch.kubernetes.io/job-completion-index'] ?? '0';
  if (image === 'succeeds' || image.startsWith('fails-')) return ending(image.includes(index) ? 3 : 0);
  const address = metadata.annotations?.address;
  return {
    phase: 'Running',
    ...readiness(image.startsWith('ready')),
    ...(address && { podIP: address, podIPs: [{ ip: address }] }),
  };
}
