/** Writes the runs of `compare` as CSV, with a line for each design and seed. */
import { csvCell, csvQuoted, csvText } from '../../reports/core/format.ts';
import { type DesignRow, type PhaseRow, rowOf } from './figures.ts';
import { phases } from './phases.ts';
import type { DesignRun } from './run.ts';

/** `row` has the figures of this run alone. */
type CsvColumn = readonly [title: string, cellOf: (row: DesignRow, run: DesignRun) => string | number | undefined];

export function designsCsv(runs: readonly DesignRun[]): string {
  const regions = Object.keys(runs[0]?.operations ?? {});
  const columns: readonly CsvColumn[] = [
    ['design', ({ design }) => csvQuoted(design)],
    ['seed', (_, { seed }) => seed],
    ...regions.flatMap((region): readonly CsvColumn[] => [
      [`${region}_p50_ms`, ({ latency }) => latency[region]?.p50.median],
      [`${region}_p99_ms`, ({ latency }) => latency[region]?.p99.median],
    ]),
    ['without_service_ms', ({ withoutService }) => withoutService.median],
    ['messages_per_write', (_, { messagesPerWrite }) => messagesPerWrite],
    ['survives', ({ survives }) => survives],
    ['failed', ({ failed }) => failed.median],
    ['unclear', ({ unclear }) => unclear.median],
    ['needless_elections', ({ needlessElections }) => needlessElections.median],
    ['profile', ({ profile }) => profile],
    ['faults', (_, { faults }) => faults.length],
    ['faults_prevented', (_, { prevented = [] }) => prevented.length],
    ['lost_leases', (_, { lostLeases }) => lostLeases],
    ['not_ready_nodes', (_, { notReadyNodes }) => notReadyNodes],
    ['without_service_is_at_least', ({ withoutService }) => String(withoutService.isAtLeast)],
    ...regions.flatMap(regionColumns),
  ];
  const lines = runs.map((run) => {
    const row = rowOf(run.design, [run]);
    return columns.map(([, cellOf]) => cellOf(row, run));
  });
  return csvText([columns.map(([title]) => csvCell(title)), ...lines]);
}

function regionColumns(region: string): readonly CsvColumn[] {
  return [
    [`${region}_without_service_ms`, ({ withoutServiceIn }) => withoutServiceIn[region]?.median],
    [`${region}_without_service_is_at_least`, ({ withoutServiceIn }) => String(withoutServiceIn[region]?.isAtLeast)],
    ...phases.flatMap((phase): readonly CsvColumn[] => {
      const ownOf = (row: DesignRow): PhaseRow | undefined =>
        row.phases.find((each) => each.region === region && each.phase === phase);
      return [
        [`${region}_${phase}_p50_ms`, (row) => ownOf(row)?.latency?.p50.median],
        [`${region}_${phase}_p99_ms`, (row) => ownOf(row)?.latency?.p99.median],
        [`${region}_${phase}_failed`, (row) => ownOf(row)?.failed.median ?? 0],
      ];
    }),
  ];
}
