/** The containers of a pod of all three types, for rules that apply to each of them. */

import { at, child } from '../../api/field-error.ts';
import type { Container, PodSpec } from './types.ts';

export interface PlacedContainer {
  readonly container: Container;
  /** Such as `spec.initContainers[0]`. */
  readonly path: string;
}

/** Returns the init containers, the containers and the ephemeral containers of the spec at `path`. */
export function allContainers(spec: PodSpec, path: string): readonly PlacedContainer[] {
  return (['initContainers', 'containers', 'ephemeralContainers'] as const).flatMap((list) =>
    (spec[list] ?? []).map((container, index) => ({ container, path: at(child(path, list), index) })),
  );
}
