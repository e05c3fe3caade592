/**
 * Writes the tables of docs/reference/profiles.md, from the shortcuts and from the recorded failovers. `npm run docs`.
 */
import { writeFileSync } from 'node:fs';
import { shortcutTable } from '../src/base/shortcuts.ts';
import { rateOf, recordedAgreement } from '../test/external/differential/failovers/agreement.ts';
import { drawnScenario } from '../test/external/differential/failovers/drawn-scenario.ts';
import { differences } from '../test/external/differential/failovers/listed.ts';
import { differingRows } from '../test/external/differential/failovers/measure.ts';
import { operations } from '../test/external/differential/failovers/operations.ts';
import type { Findings } from '../test/external/differential/failovers/probe.ts';
import {
  recorded,
  recordedSeeds,
  recordedVersions,
  type Side,
  sides,
} from '../test/external/differential/failovers/records.ts';
import { rowsOf, samplesOf, summaryOf } from '../test/external/differential/failovers/rows.ts';
import { type Scenario, scenarios } from '../test/external/differential/failovers/scenarios.ts';
import { withTable } from './markdown-table.ts';
import { repositoryText } from './repository-text.ts';

const path = 'docs/reference/profiles.md';
const causesPath = 'test/external/differential/README.md';

/** The page shows these rows of each scenario, and every row that differs from the real programs. */
const headlineRows: ReadonlySet<string> = new Set([
  'gap in writes, ms',
  'time of a write, ms',
  'until the controllers act, ms',
  'until that master serves, ms',
]);

function linesOf(scenario: Scenario, shown: readonly Side[]): readonly (readonly string[])[] {
  const rounds = shown.map((side) => recorded(side, scenario.name));
  const isUsual = (row: string): boolean => rounds.some((each) => each.every((findings) => row in findings));
  const differs = (row: string): boolean => rounds.some((each) => differingRows(scenario, each).includes(row));
  const isLoss = (row: string): boolean =>
    operations.includes(scenario) &&
    row === 'failed writes' &&
    rounds.some((each) => summaryOf(samplesOf(each, row)) !== '0');
  return rowsOf(...rounds)
    .filter((row) => isUsual(row) && (headlineRows.has(row) || differs(row) || isLoss(row)))
    .map((row, index) => [
      index === 0 ? scenario.name : '',
      row,
      ...rounds.map((each, column) => {
        const summary = summaryOf(samplesOf(each, row), shown[column] === 'real');
        return differingRows(scenario, each).includes(row) ? `**${summary}**` : summary;
      }),
    ]);
}

/** The profile was corrected with the seeds up to this one. */
const lastKnownSeed = 40;

function drawnLines(): readonly (readonly string[])[] {
  const agreement = recordedAgreement();
  const versionsOf = (set: readonly Scenario[]): string => recordedVersions(set.map(({ name }) => name)).join('; ');
  const line = (title: string, seeds: readonly number[]): readonly string[] => [
    `simulation, ${seeds.length} ${title}`,
    `${Math.round(100 * rateOf(agreement, seeds))}% of ${seeds.length * agreement.windows} comparisons`,
    versionsOf(seeds.map(drawnScenario)),
  ];
  const secondRun = ({ name }: Scenario): readonly Findings[] => recorded('real', name).slice(1);
  const repeated = recordedSeeds()
    .map(drawnScenario)
    .filter((each) => secondRun(each).length > 0);
  const agreeing = repeated.filter((each) => differingRows(each, secondRun(each)).length === 0);
  const known = recordedSeeds().filter((seed) => seed <= lastKnownSeed);
  return [
    line('scenarios that were used to correct the profile', known),
    line('other scenarios', recordedSeeds().slice(known.length)),
    ['one more run of the real programs', `${agreeing.length} of ${repeated.length}`, versionsOf(repeated)],
  ];
}

/** Returns the paths and the texts of the pages, with their tables up to date. */
export function profilePages(): [string, string][] {
  const shortcuts = Object.values(shortcutTable).map(({ taken, real }) => [taken, real]);
  const causes = differences.map(({ reason, rowsBySeed }) => [reason, Object.keys(rowsBySeed).join(', ')]);
  let page = withTable(repositoryText(path), ['with `fast`', 'with `kubernetes`'], shortcuts);
  page = withTable(page, ['compared with a real run', 'agree in every measurement', 'real programs'], drawnLines());
  const withScenarios = (title: string, all: readonly Scenario[], shown: readonly Side[]): string =>
    withTable(
      page,
      [title, 'measured', ...shown],
      all.flatMap((each) => linesOf(each, shown)),
    );
  page = withScenarios('fault', scenarios, sides);
  return [
    [path, withScenarios('operation', operations, ['real', 'simulation'])],
    [causesPath, withTable(repositoryText(causesPath), ['cause of a difference', 'seeds'], causes)],
  ];
}

if (process.argv[1]?.endsWith('profile-tables.ts')) for (const page of profilePages()) writeFileSync(...page);
