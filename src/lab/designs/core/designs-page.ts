/**
 * Builds the content of the HTML report of `compare` for designs (named sets of cluster options). It begins with the
 * question of the experiment and its answer, followed by the figures and charts.
 */

import { countText, listText, profileNote } from '../../reports/core/format.ts';
import type { Block, Condition, ReportPage, ReportSection } from '../../reports/core/report-page.ts';
import { type Experiment, setupItems } from './experiment.ts';
import { type DesignRow, type PhaseRow, rowOf } from './figures.ts';
import { drawnRunsMax, latencyCharts } from './latency-charts.ts';
import { intervalCharts, type Measure, quoted, resultSentence } from './measures.ts';
import { type Phase, phases } from './phases.ts';
import { inRegion } from './regions.ts';
import type { DesignRun } from './run.ts';
import { designTables, faultNotes, tableLegend } from './table.ts';

const namesMax = 3;

export function designsPage(
  rows: readonly DesignRow[],
  runs: readonly DesignRun[],
  experiment: Experiment,
): ReportPage {
  const designs = rows.map(({ design }) => design);
  const { downtime, local, failures, latencies, elections } = measuresOf(rows, runs);
  // A design that serves one region and no other has no downtime for all clients together.
  const outages = [...(local.length > 1 ? local : [downtime]), failures];
  // Without trouble, the downtime is only the pause between two operations.
  const hasTrouble = runs.some(({ faults, failed }) => faults.length > 0 || failed > 0);
  const tables = designTables(rows).flatMap(({ label, heading, table }): readonly Block[] => [
    ...(heading === undefined ? [] : [{ type: 'sentence', text: heading } as const]),
    { type: 'table', label, table },
  ]);
  const figures: ReportSection = {
    title: 'Figures',
    blocks: [
      intervalCharts([downtime, ...local, failures, ...latencies.flat(), elections]),
      ...tables,
      { type: 'note', text: tableLegend(runs) },
    ],
  };
  const course: ReportSection = {
    title: 'Latency over time',
    blocks: [
      { type: 'latencies', charts: latencyCharts(designs, runs) },
      { type: 'note', text: courseNote },
    ],
  };
  return {
    title: questionOf(designs, faultNamesOf(experiment, runs)),
    result: resultSentence([...(hasTrouble ? outages : []), ...(latencies[0] ?? [])], 'run'),
    warnings: [...rows.flatMap(warningsOf), ...faultNotes(runs)],
    conditions: conditionsOf(designs, runs, experiment),
    sections: rows.length === 0 ? [] : [figures, course, ...firstRuns(designs, experiment)],
  };
}

const courseNote = `Each line is one run, up to the first ${drawnRunsMax}. An operation counts at the time when it ended. An indeterminate operation failed, but may have taken effect.`;

function warningsOf({ design, unusableRuns, withoutServiceIn }: DesignRow): readonly string[] {
  const unserved = Object.keys(withoutServiceIn).filter((region) => withoutServiceIn[region]?.isAtLeast);
  return [
    ...(unusableRuns === 0 ? [] : [`${quoted(design)} had no leader at the end of ${countText(unusableRuns, 'run')}.`]),
    ...unserved.map(
      (region) =>
        `The downtime of ${quoted(design)}${inRegion(region)} is longer than shown, because it had not ended a minute after the load.`,
    ),
  ];
}

interface Measures {
  readonly downtime: Measure;
  /** The downtime in each region. */
  readonly local: readonly Measure[];
  readonly failures: Measure;
  /** For each phase that has operations, the latency in each region. */
  readonly latencies: readonly (readonly Measure[])[];
  readonly elections: Measure;
}

function measuresOf(rows: readonly DesignRow[], runs: readonly DesignRun[]): Measures {
  const singles = Map.groupBy(
    runs.map((run) => rowOf(run.design, [run])),
    ({ design }) => design,
  );
  const measure = (name: string, unit: string, valueOf: (row: DesignRow) => number | undefined): Measure => {
    const samplesOf = (row: DesignRow): readonly number[] =>
      (singles.get(row.design) ?? []).flatMap((single) => valueOf(single) ?? []);
    return { name, unit, setups: rows.map((row) => ({ name: row.design, samples: samplesOf(row) })) };
  };
  const regions = Object.keys(rows[0]?.latency ?? {});
  const hasFaults = runs.some(({ faults }) => faults.length > 0);
  const latencyIn = (region: string, phase: Phase): Measure => {
    // The few successes of an outage would look quick.
    const isMeant = (own: PhaseRow): boolean =>
      own.region === region && own.phase === phase && own.succeeded.median >= own.failed.median;
    const name = `median latency${inRegion(region)}${hasFaults ? ` ${phase} the faults` : ''}`;
    return measure(name, 'ms', (row) => row.phases.find(isMeant)?.latency?.p50.median);
  };
  const measured = phases.filter((phase) => rows.some((row) => row.phases.some((own) => own.phase === phase)));
  const downtimeIn = (region: string): Measure =>
    measure(`downtime${inRegion(region) || ' for one client'}`, 'ms', (row) => row.withoutServiceIn[region]?.median);
  return {
    downtime: measure('downtime', 'ms', ({ withoutService }) => withoutService.median),
    local: regions.map(downtimeIn),
    failures: measure('failure count', 'failed operations per run', ({ failed }) => failed.median),
    latencies: measured.map((phase) => regions.map((region) => latencyIn(region, phase))),
    elections: measure('spurious elections', 'elections per run', (row) => row.needlessElections.median),
  };
}

function faultNamesOf({ faults }: Experiment, runs: readonly DesignRun[]): readonly string[] {
  const injected = runs.flatMap((run) => run.faults.map(({ fault }) => fault));
  return [...new Set(faults.length > 0 ? faults.map(({ name }) => name) : injected)];
}

function questionOf(designs: readonly string[], faults: readonly string[]): string {
  const named = faults.length > namesMax ? countText(faults.length, 'fault') : listText(faults.map(quoted));
  const [only = ''] = designs;
  if (designs.length === 1)
    return `How does ${quoted(only)} ${named ? `cope with ${named}` : 'perform without faults'}?`;
  const varied = variedSettings(designs);
  const subject = varied.length === 0 || varied.length > namesMax ? 'design' : `setting of ${listText(varied)}`;
  return `Which ${subject} ${named ? `copes best with ${named}` : 'performs best without faults'}?`;
}

/** Returns the settings that differ among names such as `masters=3,election=50`, which sweeps and the CLI make. */
function variedSettings(designs: readonly string[]): readonly string[] {
  if (!designs.every((design) => /^\w+=/.test(design))) return [];
  const settings = designs.map((design) => design.split(/,(?=\w+=)/));
  const varied = settings.flat().filter((setting) => !settings.every((own) => own.includes(setting)));
  return [...new Set(varied.map((setting) => setting.slice(0, setting.indexOf('='))))];
}

function conditionsOf(
  designs: readonly string[],
  runs: readonly DesignRun[],
  experiment: Experiment,
): readonly Condition[] {
  const { faults, load } = experiment;
  const planned = faults.map(({ name, details, design }) => ({
    name,
    text: [details || 'at the start', ...(design === undefined ? [] : [`only for ${quoted(design)}`])].join(', '),
  }));
  const seeds = countText(new Set(runs.map(({ seed }) => seed)).size, 'seed');
  const method = `Each design is simulated with ${seeds}. ${profileNote(runs.map(({ profile }) => profile))}`;
  return [
    { title: 'Designs', items: setupItems(designs, experiment) },
    { title: 'Faults', items: [...planned, { text: injectedText(runs) }] },
    { title: 'Load', items: [...load, method].map((text) => ({ text })) },
  ];
}

/** A plan can have more faults than fit into the time of the load. */
function injectedText(runs: readonly DesignRun[]): string {
  const counts = runs.map(({ faults }) => faults.length).toSorted((one, other) => one - other);
  const [fewest = 0] = counts;
  const most = counts.at(-1) ?? 0;
  if (most === 0) return 'No fault was injected.';
  return `Each run got ${fewest < most ? `${fewest} to ` : ''}${countText(most, 'fault')}.`;
}

function firstRuns(designs: readonly string[], { recordings }: Experiment): readonly ReportSection[] {
  const runs = designs.flatMap((name) => {
    const recording = recordings.get(name);
    return recording === undefined ? [] : { name, recording };
  });
  return runs.length === 0 ? [] : [{ title: 'The first run in detail', blocks: [{ type: 'runs', runs }] }];
}
