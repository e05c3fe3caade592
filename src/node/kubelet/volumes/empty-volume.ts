/**
 * Computes the size limit of an `emptyDir` volume. Models kubernetes pkg/volume/emptydir calculateEmptyDirMemorySize.
 */
import { parseQuantity, valueOf } from '../../../kubernetes/api/quantity.ts';
import { nanoAmountsOf, nanoArithmetic, neededAtOnce } from '../../../kubernetes/kinds/pod/requests.ts';
import type { Container, PodSpec } from '../../../kubernetes/kinds/pod/types.ts';
import type { Volume } from '../../../kubernetes/kinds/pod/volume-types.ts';
import type { VolumeContent } from '../../../kubernetes/protocol/runtime.ts';

/** A `Memory` volume outlives its containers, so it is capped at the pod's memory limit even without a `sizeLimit`. */
export function emptyVolumeOf({ medium, sizeLimit }: NonNullable<Volume['emptyDir']>, spec: PodSpec): VolumeContent {
  const isMemory = medium === 'Memory';
  const own = parseQuantity(sizeLimit ?? '0')?.nanos ?? 0n;
  const limits = [own, isMemory ? memoryOf(spec) : 0n].filter((nanos) => nanos > 0n);
  const nanos = limits.reduce((least, each) => (each < least ? each : least), limits[0] ?? 0n);
  return { type: 'empty', isMemory, sizeLimitBytes: valueOf({ nanos, format: 'decimal' }) };
}

/** Returns the memory limit of a pod. 0 if it has none, or if one of its containers has none. */
function memoryOf(spec: PodSpec): bigint {
  const limitsOf = ({ resources }: Pick<Container, 'resources'>): Map<string, bigint> =>
    nanoAmountsOf(resources?.limits);
  const ofPod = nanoAmountsOf(spec.resources?.limits).get('memory');
  if (ofPod !== undefined) return ofPod;
  const all = [...(spec.initContainers ?? []), ...spec.containers];
  if (all.some((container) => !limitsOf(container).has('memory'))) return 0n;
  return neededAtOnce(spec, limitsOf, nanoArithmetic).get('memory') ?? 0n;
}
