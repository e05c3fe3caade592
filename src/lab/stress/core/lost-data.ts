/**
 * Points out a database that has lost its data during a failed run, because it keeps them on no volume. That is no
 * obstacle, since a cache needs none.
 */

import { nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import { statusesOf } from '../../../kubernetes/kinds/pod/references.ts';
import type { Container, Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { CheckResult } from './verdict.ts';

/** Where a database server keeps its data. */
export interface DataFolder {
  /** That of the server. */
  readonly title: string;
  readonly path: string;
  /** Where a volume for the data belongs. */
  readonly mountPath: string;
}

/** A database whose data does not outlive its pod. */
export interface FleetingData extends DataFolder {
  readonly container: string;
  /** With an emptyDir, the data outlives the container. */
  readonly isInEmptyDir: boolean;
  /** Its pods at the end of `setup`. */
  readonly pods: readonly Pod[];
}

export function fleetingDataOf(
  data: DataFolder,
  { name: container, volumeMounts = [] }: Container,
  { spec, pods }: { readonly spec: Pod['spec']; readonly pods: readonly Pod[] },
): readonly FleetingData[] {
  const [mount] = volumeMounts
    .filter(({ mountPath }) => `${data.path}/`.startsWith(mountPath.replace(/\/?$/, '/')))
    .toSorted((one, other) => other.mountPath.length - one.mountPath.length);
  const volume = spec.volumes?.find(({ name }) => name === mount?.name);
  const isInEmptyDir = volume?.emptyDir !== undefined;
  return mount === undefined || isInEmptyDir ? [{ container, isInEmptyDir, pods, ...data }] : [];
}

/** `hasEnded` is asked, too, because the status of a pod lags behind the end of its container. */
export function lostDataTexts(
  all: readonly FleetingData[],
  present: readonly Pod[],
  hasEnded: (pod: Pod, container: string) => boolean,
): readonly string[] {
  return all.flatMap(({ title, mountPath, container, isInEmptyDir, pods }) => {
    const restartsOf = (pod: Pod): number => statusesOf(pod).find(({ name }) => name === container)?.restartCount ?? 0;
    const lost = pods.find((pod) => {
      const later = present.find(({ metadata }) => metadata.uid === pod.metadata.uid);
      if (later === undefined || later.metadata.deletionTimestamp !== undefined) return true;
      return !isInEmptyDir && (restartsOf(later) > restartsOf(pod) || hasEnded(pod, container));
    });
    if (lost === undefined) return [];
    const place = `pod/${nameOf(lost)}${namespaceOf(lost) === 'default' ? '' : ` in ${namespaceOf(lost)}`}`;
    const cause = isInEmptyDir
      ? 'its pod, because its volume is an emptyDir'
      : 'its container, because that is on no volume';
    return `${title} of ${place} has lost its data with ${cause}. If it must keep the data, mount a PersistentVolumeClaim at ${mountPath}`;
  });
}

/** Adds the texts to the first detail of the first failure, which is the part of a verdict that a search reports. */
export function withLostData(results: readonly CheckResult[], texts: readonly string[]): readonly CheckResult[] {
  const firstOf = (wanted: string): CheckResult | undefined => results.find(({ outcome }) => outcome === wanted);
  const failure = firstOf('violated') ?? firstOf('unknown');
  return results.map((result) => {
    if (result !== failure || result.outcome === 'notApplied' || texts.length === 0) return result;
    const [first = result.claim, ...others] = result.details;
    return { ...result, details: [[first, ...texts].join('\n'), ...others] };
  });
}
