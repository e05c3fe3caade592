/** Makes the parts of src/kubernetes/kinds/tables that say how the releases which can be emulated differ. */
import type { Row } from './rows.ts';
import { emulatedReleases, minorNumber, stateText } from './source/feature-gates.ts';

/** Returns the source with the range of releases, and the state of each feature gate in each of them. */
export function featureGateSource(gates: readonly Row[], release: string): string {
  const lines = gates.map((row) => `  ${row['name']}: '${row['earlier']},${stateText(row)}',\n`);
  return `export const oldestMinor = ${minorNumber(release) - emulatedReleases};
export const newestMinor = ${minorNumber(release)};
export const featureGateTable = {
${lines.join('')}};
`;
}

/** Returns the lines of the kinds that are deprecated, or that the oldest release does not have. */
export function lifecycleLines(lifecycles: readonly Row[], release: string): readonly string[] {
  const oldest = minorNumber(release) - emulatedReleases;
  return lifecycles
    .filter(({ introduced, deprecated }) => Number(introduced) > oldest || deprecated !== '')
    .map(({ group, version, kind, introduced, deprecated, removed, replacement }) =>
      [group === '(core)' ? '' : group, version, kind, introduced, deprecated, removed, replacement].join('|'),
    );
}

/** Adds the versions of resources that only earlier releases serve, each after the versions that are preferred to it. */
export function withFormerResources(
  resources: readonly Row[],
  lifecycles: readonly Row[],
  release: string,
): readonly Row[] {
  const newest = minorNumber(release);
  const all = [...resources];
  for (const { group, version = '', kind, removed } of lifecycles) {
    if (!(Number(removed) > newest - emulatedReleases && Number(removed) <= newest)) continue;
    const present = resources.find((row) => row['group'] === group && row['kind'] === kind);
    if (present === undefined) continue;
    const inGroup = all.filter((row) => row['group'] === group);
    const before = inGroup.findLast((row) => row['version'] === version) ?? inGroup.at(-1) ?? present;
    all.splice(all.indexOf(before) + 1, 0, { ...present, version });
  }
  return all;
}
