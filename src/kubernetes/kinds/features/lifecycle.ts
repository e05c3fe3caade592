/**
 * The releases in which a version of a kind is introduced, deprecated and removed. The table has one line for each:
 * `group|version|kind|introduced|deprecated|removed|replacement`, with minor numbers. A stable kind that all emulated
 * releases have is not in it. Models the lifecycles of kubernetes staging/src/k8s.io/api.
 */
import { apiVersionOf, type GroupVersion, type GroupVersionKind } from '../../api/group-version.ts';
import { lifecycleTable } from '../tables/lifecycles.ts';

interface Lifecycle extends GroupVersionKind {
  readonly introduced: number;
  /** Infinity if it is not planned. */
  readonly deprecated: number;
  readonly removed: number;
  /** `group/version Kind`, or empty. */
  readonly replacement: string;
}

const lifecycles: ReadonlyMap<string, Lifecycle> = new Map(
  [
    ...lifecycleTable.split('\n'),
    // Kubernetes writes these two by hand, because they are never removed.
    '|v1|ComponentStatus|0|19||',
    '|v1|Endpoints|0|33||discovery.k8s.io/v1 EndpointSlice',
  ].map((line) => {
    const [group = '', version = '', kind = '', introduced, deprecated, removed, replacement = ''] = line.split('|');
    const lifecycle = {
      group,
      version,
      kind,
      introduced: Number(introduced),
      deprecated: Number(deprecated || Number.POSITIVE_INFINITY),
      removed: Number(removed || Number.POSITIVE_INFINITY),
      replacement,
    };
    return [kindName(lifecycle), lifecycle];
  }),
);

/** Returns the minor number of the first release with this version of a kind; 0 if all emulated releases have it. */
export function introducedIn(kind: GroupVersionKind): number {
  return lifecycles.get(kindName(kind))?.introduced ?? 0;
}

/** Returns the minor number of the first release without this version of a kind; Infinity if none is planned. */
export function removedIn(kind: GroupVersionKind): number {
  return lifecycles.get(kindName(kind))?.removed ?? Number.POSITIVE_INFINITY;
}

export function isRemovedIn(kind: GroupVersionKind, minor: number): boolean {
  return minor >= removedIn(kind);
}

/** Returns the versions that Kubernetes knows to be deprecated. Most of them are not served any more. */
export function deprecatedVersions(): readonly GroupVersion[] {
  return [...lifecycles.values()].filter(({ deprecated }) => Number.isFinite(deprecated));
}

/** Returns the warning for every request with a kind that is deprecated in a release, or null. */
export function deprecationWarning(kind: GroupVersionKind, minor: number): string | null {
  const name = kindName(kind);
  const lifecycle = lifecycles.get(name);
  if (lifecycle === undefined || minor < lifecycle.deprecated) return null;
  const { deprecated, removed, replacement } = lifecycle;
  const removal = Number.isFinite(removed) ? `, unavailable in v1.${removed}+` : '';
  return `${name} is deprecated in v1.${deprecated}+${removal}${replacement === '' ? '' : `; use ${replacement}`}`;
}

function kindName(kind: GroupVersionKind): string {
  return `${apiVersionOf(kind)} ${kind.kind}`;
}
