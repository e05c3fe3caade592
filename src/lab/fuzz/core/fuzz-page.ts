/** What the page of a search shows. */

import { groupBy } from '../../common/core/collections.ts';
import { countText } from '../../reports/core/format.ts';
import type { FaultGrid, ReportPage, ReportSection } from '../../reports/core/report-page.ts';
import type { FuzzReport } from './report.ts';
import { coveredNote } from './single-fault-text.ts';
import type { SingleFault } from './single-faults.ts';

/** `seconds` is the real time of the search. */
export function fuzzPage(report: FuzzReport, seconds: number): ReportPage {
  const { outcome, failures, undecided, doubts, warnings, runs, text, singleFaults = [] } = report;
  const hasFailed = failures.length > 0;
  const result = hasFailed
    ? [`Violated within ${countText(runs, 'run')}: ${failures.map(({ claim }) => claim).join('; ')}`]
    : [
        `${outcome === 'ok' ? 'No failure found in' : 'Undecided after'} ${countText(runs, 'run')}.`,
        ...coveredNote(report, { runs, seconds }),
      ];
  const printed: ReportSection = { title: 'Report', blocks: [{ type: 'text', text }] };
  const grids: readonly ReportSection[] =
    singleFaults.length === 0
      ? []
      : [{ title: 'Single faults', blocks: [{ type: 'grid', grid: gridOf(singleFaults) }] }];
  return {
    title: `Fuzz test: ${outcome}`,
    result: result.join(' '),
    warnings: [...new Set([...doubts, ...undecided.map(({ claim }) => `Undecided: ${claim}`), ...warnings])],
    sections: hasFailed ? [printed, ...grids] : [...grids, printed],
  };
}

function gridOf(singleFaults: readonly SingleFault[]): FaultGrid {
  const faults = [...new Set(singleFaults.map(({ fault }) => fault))];
  const places = Array.from(
    groupBy(singleFaults, ({ place }) => place),
    ([name, rows]) => ({
      name,
      cells: faults.map((fault) =>
        rows.filter((row) => row.fault === fault).map(({ duration, runs }) => ({ duration, runs })),
      ),
    }),
  );
  return { faults, places };
}
