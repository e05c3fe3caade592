/** The events of a StatefulSet. Models kubernetes pkg/controller/statefulset/stateful_pod_control.go. */
import { type KubeObject, nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { WriteFailure } from '../controller.ts';
import { type ApiCall, type EventRecord, writtenName } from '../plan.ts';
import { persistentVolumeClaimResource, podResource } from '../resources.ts';

/** `recreations` are the pods that have ended, and are deleted in order to be created again. */
export function eventsOf(
  set: KubeObject,
  recreations: readonly Pod[],
  writes: readonly ApiCall[],
  failure: WriteFailure | null,
): readonly EventRecord[] {
  return [
    ...(failure === null ? [] : writeEvents(set, failure.write, failure.status.message ?? '')),
    ...recreations.map((pod) => recreationEvent(set, pod)),
    ...writes.flatMap((write) => writeEvents(set, write, null)),
  ];
}

function recreationEvent(set: KubeObject, pod: Pod): EventRecord {
  const subject = `StatefulSet ${namespaceOf(set)}/${nameOf(set)} is recreating`;
  const about = { object: set, write: { verb: 'delete', name: nameOf(pod) } } as const;
  return pod.status?.phase === 'Failed'
    ? { type: 'Warning', reason: 'RecreatingFailedPod', message: `${subject} failed Pod ${nameOf(pod)}`, ...about }
    : {
        type: 'Normal',
        reason: 'RecreatingTerminatedPod',
        message: `${subject} terminated Pod ${nameOf(pod)}`,
        ...about,
      };
}

/** Returns the event about a write of a pod or a claim, if it has one. `error` is null for a success. */
function writeEvents(set: KubeObject, write: WriteFailure['write'], error: string | null): readonly EventRecord[] {
  const { verb, resource } = write;
  const isClaim = verb === 'create' && resource === persistentVolumeClaimResource;
  if (!isClaim && (resource !== podResource || (verb !== 'create' && verb !== 'delete'))) return [];
  const name = writtenName(write);
  const pod = isClaim ? `${nameOf(set)}${name.slice(name.lastIndexOf('-'))}` : name;
  const claim = isClaim ? `Claim ${name} ${error === null ? '' : 'for '}` : '';
  const action = `${verb} ${claim}Pod ${pod} in StatefulSet ${nameOf(set)}`;
  const noun = verb === 'create' ? 'Create' : 'Delete';
  if (error !== null) {
    const message = `${action} failed error: ${error}`;
    return [{ object: set, type: 'Warning', reason: `Failed${noun}`, message, isOfFailure: true }];
  }
  const message = `${action} ${isClaim ? 'success' : 'successful'}`;
  return [{ object: set, type: 'Normal', reason: `Successful${noun}`, message, write: { verb, name } }];
}
