/**
 * Returns the normalized image names of a pod's containers, which the ImageLocality plugin compares with those on
 * nodes. Models kubernetes plugins/imagelocality.
 */
import { normalizeImageName } from '../../kubernetes/kinds/pod/image-name.ts';
import type { PodSpec } from '../../kubernetes/kinds/pod/types.ts';

export function imageNamesOf({ containers, initContainers = [] }: PodSpec): readonly string[] {
  return [...initContainers, ...containers].map(({ image }) => normalizeImageName(image ?? ''));
}
