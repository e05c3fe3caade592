/**
 * Builds the content of the HTML report of `fuzz`: the result, and grids that show which fault was tried at which place
 * (a kind of request, a pod, an actor or a node).
 */

import { countText, shortened } from '../../reports/core/format.ts';
import type { FaultGrid, ReportPage, ReportSection } from '../../reports/core/report-page.ts';
import { planText } from './plan-text.ts';
import type { FuzzFailure, FuzzReport } from './report.ts';
import { coveredNote } from './single-fault-text.ts';
import type { SingleFault } from './single-faults.ts';

/** The room for an error or a fault plan in the headline. The report below it has them in full. */
const headlineLength = 160;

/** `seconds` is the real time of the search. */
export function fuzzPage(report: FuzzReport, seconds: number): ReportPage {
  const { outcome, failures, undecided, doubts, warnings, runs, text, singleFaults = [] } = report;
  const hasFailed = failures.length > 0;
  const result = hasFailed
    ? [`Violated within ${countText(runs, 'run')}: ${failures.map(headlineOf).join(' ')}`]
    : [
        `${outcome === 'ok' ? 'No failure found in' : 'Undecided after'} ${countText(runs, 'run')}.`,
        ...coveredNote(report, { runs, seconds }),
      ];
  const printed: ReportSection = { title: 'Report', blocks: [{ type: 'text', text }] };
  const grids: readonly ReportSection[] =
    singleFaults.length === 0
      ? []
      : [{ title: 'Single faults', blocks: [{ type: 'grids', grids: familiesOf(singleFaults).map(gridOf) }] }];
  return {
    title: `Fuzz test: ${outcome}`,
    result: result.join(' '),
    warnings: [...new Set([...doubts, ...undecided.map(({ claim }) => `Undecided: ${claim}`), ...warnings])],
    sections: hasFailed ? [printed, ...grids] : [...grids, printed],
  };
}

/** Names the error and the faults of a failure. For a controller, the claim has the faults. */
function headlineOf({ claim, error, placed, wrong }: FuzzFailure): string {
  const [firstLine = ''] = error.trim().split('\n');
  const faults = placed === null ? 'without any fault' : `with the fault plan: ${planText(placed)}`;
  return `“${shortened(firstLine, headlineLength)}”, ${shortened(wrong === undefined ? faults : claim, headlineLength)}.`;
}

/** Separates places that have no fault in common, such as requests and nodes, so that each grid has few columns. */
function familiesOf(singleFaults: readonly SingleFault[]): readonly (readonly SingleFault[])[] {
  let families: readonly ReadonlySet<string>[] = [];
  for (const rows of Map.groupBy(singleFaults, ({ place }) => place).values()) {
    const own = rows.map(({ fault }) => fault);
    const related = families.filter((family) => own.some((fault) => family.has(fault)));
    const merged = new Set([...own, ...related.flatMap((family) => [...family])]);
    families = [...families.filter((family) => !related.includes(family)), merged];
  }
  return [...Map.groupBy(singleFaults, ({ fault }) => families.find((family) => family.has(fault))).values()];
}

function gridOf(singleFaults: readonly SingleFault[]): FaultGrid {
  const faults = [...new Set(singleFaults.map(({ fault }) => fault))];
  const places = Array.from(
    Map.groupBy(singleFaults, ({ place }) => place),
    ([name, rows]) => ({
      name,
      cells: faults.map((fault) =>
        rows.filter((row) => row.fault === fault).map(({ duration, runs, failures }) => ({ duration, runs, failures })),
      ),
    }),
  );
  return { faults, places };
}
