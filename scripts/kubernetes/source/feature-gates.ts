/** Reads the stage and the default of each feature gate. */
import { parse } from 'yaml';
import type { Row } from '../rows.ts';

/** `earlier` has the states in the releases that can be emulated, the oldest first: `-,Alpha off,GA on locked`. */
export const featureGateColumns = ['name', 'stage', 'default', 'locked', 'since', 'earlier'];

/** kube-apiserver can emulate this many releases before its own. */
export const emulatedReleases = 3;

interface VersionedSpec {
  readonly default: boolean;
  readonly lockToDefault: boolean;
  readonly preRelease: string;
  readonly version: string;
}

interface FeatureGate {
  readonly name: string;
  /** What changed in which release, the oldest first. */
  readonly versionedSpecs: readonly VersionedSpec[];
}

/** Returns a row for each feature gate in Kubernetes' list of them, `versioned_feature_list.yaml`. */
export function featureGateRows(list: string, release: string): readonly Row[] {
  const minors = Array.from(
    { length: emulatedReleases },
    (_, index) => minorNumber(release) - emulatedReleases + index,
  );
  return (parse(list) as readonly FeatureGate[]).map(({ name, versionedSpecs }) => {
    const now = versionedSpecs.at(-1);
    if (now === undefined) throw new Error(`the feature gate ${name} has no stage`);
    const earlier = minors.map((minor) => versionedSpecs.findLast(({ version }) => minorNumber(version) <= minor));
    return {
      name,
      ...stateCells(now),
      since: now.version,
      earlier: earlier.map((spec) => (spec === undefined ? '-' : stateText(stateCells(spec)))).join(','),
    };
  });
}

/** Returns for example `Beta off` or `GA on locked`. */
export function stateText(row: Row): string {
  return `${row['stage']} ${row['default']} ${row['locked']}`.trim();
}

/** Returns 36 for `1.36`. */
export function minorNumber(release: string): number {
  return Number(release.split('.')[1]);
}

function stateCells(spec: VersionedSpec): Row {
  return { stage: spec.preRelease, default: spec.default ? 'on' : 'off', locked: spec.lockToDefault ? 'locked' : '' };
}
