/**
 * Builds the tables of `compare` for both the text and the HTML report. They have rows for each design (a named set of
 * cluster options), for each of its faults, and for each region and phase of its load.
 */
import { type Column, countText, secondsText, type Table, tableOf } from '../../reports/core/format.ts';
import { confidentSamples } from '../../reports/core/statistics.ts';
import type { DesignRow, DowntimeFigures, FaultRow, Figure, PhaseRow } from './figures.ts';
import { inRegion, onlyRegion } from './regions.ts';
import type { DesignRun } from './run.ts';

export interface LabelledTable {
  readonly label: string;
  /** Present if the titles of its columns do not say what the table is about. */
  readonly heading?: string;
  readonly table: Table;
  /** The number of columns at the left that say which row this is. */
  readonly keys: number;
}

type Downtime = DowntimeFigures['withoutService'];
type OfDesign<Row> = Row & Pick<DesignRow, 'design'>;

const name: Column<Pick<DesignRow, 'design'>> = ['Design', ({ design }) => design];
/** A cell lists this many moves of the leader. */
const movesShown = 3;

/** Leaves out the tables that would have no rows. */
export function designTables(rows: readonly DesignRow[]): readonly LabelledTable[] {
  const regions = Object.keys(rows[0]?.latency ?? {});
  const ofFaults = rows.map(({ design, faults }): LabelledTable => {
    const label = `Downtime by fault, for ${design}`;
    return {
      label,
      heading: `${label} (the median, and the worst run if it differs):`,
      keys: 1,
      table: faultsTable(faults, regions),
    };
  });
  const phases = rows.flatMap(({ design, phases: own }) => own.map((phase) => ({ design, ...phase })));
  return [
    { label: 'Availability', keys: 1, table: availabilityTable(rows, regions) },
    ...ofFaults,
    {
      label: 'Operations',
      ...phasesTable(
        phases,
        rows.some(({ faults }) => faults.length > 0),
      ),
    },
    { label: 'Properties', keys: 1, table: propertiesTable(rows) },
  ].filter(({ table }) => table.length > 1);
}

function availabilityTable(rows: readonly DesignRow[], regions: readonly string[]): Table {
  const worst: Column<DowntimeFigures> = [
    'Max',
    ({ withoutService }) => `${boundOf(withoutService)}${secondsText(withoutService.worst, 2)}`,
  ];
  return tableOf<DesignRow>(rows, [
    name,
    ...downtimeColumns(regions, (downtime) => figureText(downtime, 2, 1_000)).toSpliced(1, 0, worst),
    ['Failed (indeterminate)', ({ failed, unclear }) => `${failed.median.toFixed(0)} (${unclear.median.toFixed(0)})`],
    ['Spurious elections', ({ needlessElections }) => figureText(needlessElections, 0)],
    ['Lost Leases', ({ lostLeases }) => figureText(lostLeases, 0)],
    ...when<DesignRow>(
      rows.some(({ notReadyNodes }) => notReadyNodes !== null),
      ['NotReady nodes', ({ notReadyNodes }) => (notReadyNodes === null ? 'no nodes' : figureText(notReadyNodes, 0))],
    ),
  ]);
}

/** The place of the leader differs between runs, so the worst run tells more than an interval. */
function faultsTable(faults: readonly FaultRow[], regions: readonly string[]): Table {
  const numberOf = ({ median, worst }: Downtime): string =>
    [...new Set([median, worst].map((ms) => (ms / 1_000).toFixed(2)))].join(' / ');
  return tableOf<FaultRow>(faults, [
    ['Fault', (fault) => fault.name],
    ...downtimeColumns(regions, numberOf),
    ['New leader', leadersText],
  ]);
}

function downtimeColumns(
  regions: readonly string[],
  numberOf: (downtime: Downtime) => string,
): readonly Column<DowntimeFigures>[] {
  const textOf = (downtime: Downtime | undefined): string =>
    downtime === undefined ? '-' : `${boundOf(downtime)}${numberOf(downtime)} s`;
  const ofRegion = (region: string): Column<DowntimeFigures> => [
    region === onlyRegion ? 'For one client' : `In ${region}`,
    ({ withoutServiceIn }) => textOf(withoutServiceIn[region]),
  ];
  return [['Downtime', ({ withoutService }) => textOf(withoutService)], ...regions.map(ofRegion)];
}

function boundOf({ isAtLeast }: Downtime): string {
  return isAtLeast ? 'at least ' : '';
}

/** With regions, a master's number matters less than its region. */
function leadersText({ leaders }: FaultRow): string {
  const placeOf = (leader: string): string => leader.replace(/^\S+ in /, '');
  const groups = Map.groupBy(leaders, ({ from, to }) => (from === to ? 'same' : placeOf(to ?? 'unknown')));
  const counted = Array.from(groups, ([text, own]) => ({
    text,
    times: own.reduce((sum, { times }) => sum + times, 0),
  }));
  const texts = counted
    .toSorted((one, other) => other.times - one.times)
    .map(({ text, times }) => (counted.length === 1 ? text : `${text} (${times})`));
  return [...texts.slice(0, movesShown), ...(texts.length > movesShown ? ['...'] : [])].join(', ');
}

function phasesTable(phases: readonly OfDesign<PhaseRow>[], hasFaults: boolean): Omit<LabelledTable, 'label'> {
  const hasRegions = phases.some(({ region }) => region !== onlyRegion);
  const keys = [
    name,
    ...when<PhaseRow>(hasRegions, ['Clients', ({ region }) => inRegion(region).trim()]),
    ...when<PhaseRow>(hasFaults, ['Phase', ({ phase }) => phase]),
  ];
  const table = tableOf<OfDesign<PhaseRow>>(phases, [
    ...keys,
    ['Latency p50 (ms)', ({ latency }) => (latency === null ? '-' : figureText(latency.p50))],
    ['p99 (ms)', ({ latency }) => (latency === null ? '-' : figureText(latency.p99))],
    ['Succeeded', ({ succeeded }) => figureText(succeeded, 0)],
    ['Failed', ({ failed }) => figureText(failed, 0)],
  ]);
  return { keys: keys.length, table };
}

function propertiesTable(rows: readonly DesignRow[]): Table {
  const mayFail = ({ sites }: DesignRow): string =>
    sites.flatMap((site) => (site.mayFail ? site.name : [])).join(' or ');
  return tableOf<DesignRow>(rows, [
    name,
    ...when<DesignRow>(new Set(rows.map((row) => row.profile)).size > 1, ['Profile', (row) => row.profile ?? '']),
    ['Messages/write', ({ messagesPerWrite }) => figureText(messagesPerWrite)],
    ['Tolerates', survivalText],
    ...when<DesignRow>(
      rows.some(({ sites }) => sites.length > 0),
      ['Masters in', ({ sites }) => sites.map((site) => `${site.name} ${site.masters}`).join(', ')],
      ['Survives the loss of', (row) => mayFail(row) || 'none'],
    ),
  ]);
}

function when<Row>(areShown: boolean, ...columns: readonly Column<Row>[]): readonly Column<Row>[] {
  return areShown ? columns : [];
}

/** Explains the figures and their intervals. */
export function tableLegend(runs: readonly DesignRun[]): string {
  const seeds = new Set(runs.map(({ seed }) => seed)).size;
  const own = Object.hasOwn(runs[0]?.operations ?? {}, onlyRegion) ? '"For one client"' : '"In" a region';
  const figures = `Downtime is the longest time in which no client had a success.\n${own}, it is the longest wait of any single client.\nFigures are medians of ${countText(seeds, 'run')}${seeds === 2 ? ', which is the higher one' : ''}, and "Max" is the worst run.`;
  if (seeds < 2) return `${figures}\nOne run does not show the variance. Use more seeds to compare designs.`;
  if (seeds < confidentSamples)
    return `${figures}\nIn brackets: the range of the runs. A 95% confidence interval needs at least ${confidentSamples} seeds.`;
  return `${figures}\nIn brackets: the 95% confidence interval of the median. Designs whose intervals overlap may not differ.`;
}

/** Returns warnings about runs that did not get the same faults, and about faults that were not injected. */
export function faultNotes(runs: readonly DesignRun[]): readonly string[] {
  const designs = [...Map.groupBy(runs, ({ design }) => design)];
  // A larger design has more turns.
  const kindsOf = ({ faults }: DesignRun): string =>
    String(faults.flatMap(({ fault, isTurn }) => (isTurn === true ? [] : fault)).toSorted());
  const counts = designs.map(([design, own]) => {
    const lengths = own.map(({ faults }) => faults.length);
    return `${design} got ${[...new Set([Math.min(...lengths), Math.max(...lengths)])].join(' to ')}`;
  });
  const prevented = designs.flatMap(([design, own]) =>
    [...new Set(own.flatMap((run) => run.prevented ?? []))].map((reason) => {
      const count = own.filter((run) => run.prevented?.includes(reason)).length;
      return `No effect on ${design}, in ${count} of ${countText(own.length, 'run')}: ${reason}`;
    }),
  );
  const areEqual = new Set(runs.map(kindsOf)).size <= 1;
  return [...(areEqual ? [] : [`The runs did not get the same faults: ${counts.join(', ')}.`]), ...prevented];
}

function survivalText({ survives, unusableRuns }: DesignRow): string {
  if (unusableRuns > 0) return `no leader in ${countText(unusableRuns, 'run')}`;
  return survives === 0 ? 'no master down' : `${countText(survives, 'master')} down`;
}

/** Leaves out an interval whose ends look the same. */
function figureText({ median, interval }: Figure, digits = median < 20 ? 1 : 0, unit = 1): string {
  const textOf = (value: number): string => (value / unit).toFixed(digits);
  if (interval === null || textOf(interval.low) === textOf(interval.high)) return textOf(median);
  return `${textOf(median)} [${textOf(interval.low)}–${textOf(interval.high)}]`;
}
