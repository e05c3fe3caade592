/**
 * Builds the content of the HTML report of `stress` from its verdict: the timeline, the operations, the faults and the
 * result of each check.
 */

import { type Conflict, conflictRows } from '../../checks/core/linearizability/conflict.ts';
import { type OutcomeKind, resultOf } from '../../stress/core/meter.ts';
import { excerptOf } from '../../stress/core/source-line.ts';
import { faultTexts, type StressVerdict, slowText, type WorkloadFigures } from '../../stress/core/verdict.ts';
import { type Column, countText, durationText, profileNote, tableOf } from './format.ts';
import type { ClientOperation, Recording } from './picture/recording.ts';
import { type Block, type CheckRow, type ReportPage, type ReportSection, runSection } from './report-page.ts';

const conflictsShown = 5;
const detailsShown = 5;
const outcomeOrder = ['violated', 'undecided', 'skipped', 'holds'] as const;
const marksNote =
  'In the timeline, each failed or indeterminate operation is a tick at its end, after a line for its wait. Ticks at the same time cover each other. An operation can send and retry many requests, which this table does not count.';

export function stressPage(verdict: StressVerdict, recordings: readonly Recording[]): ReportPage {
  const { outcome, text, findings, workloads, slowMasters, warning, profile } = verdict;
  const conflicts = findings.flatMap((finding) => finding.conflicts ?? []).slice(0, conflictsShown);
  const faults = faultTexts(verdict.faults);
  const faultTable: Block = {
    type: 'table',
    label: 'Injected faults',
    table: [['fault', 'began', 'lasted'], ...faults],
  };
  const notes = [marksNote, ...(profile === undefined ? [] : [profileNote([profile])])];
  return {
    title: `Stress test: ${outcome}`,
    result: text.split('\n', 1).join(''),
    warnings: [...(warning === undefined ? [] : [warning]), ...slowMasters.map((each) => `Slow ${slowText(each)}`)],
    sections: [
      ...recordings.map(withCountedFailures).map(runSection),
      ...conflicts.map(conflictSection),
      {
        title: 'Operations',
        blocks: [operationTable(workloads), ...notes.map((note): Block => ({ type: 'note', text: note }))],
      },
      ...(faults.length === 0 ? [] : [{ title: 'Faults', blocks: [faultTable] }]),
      { title: 'Checks', blocks: [{ type: 'checks', checks: checkRows(verdict) }] },
    ],
  };
}

/** Only what the verdict counts as failed or indeterminate is drawn as such. */
function withCountedFailures(recording: Recording): Recording {
  const drawn = (each: ClientOperation): ClientOperation =>
    each.isCounted || each.result === 'done' ? each : { ...each, result: 'uncounted' };
  const clients = recording.clients.map(({ name, operations }) => ({ name, operations: operations.map(drawn) }));
  return { ...recording, clients };
}

/** The counts have the names that the legend of the picture uses. */
function operationTable(workloads: readonly WorkloadFigures[]): Block {
  const count = (title: string, kind: OutcomeKind): Column<WorkloadFigures> => [
    title,
    ({ outcomes }) => String(outcomes[kind]?.count ?? 0),
  ];
  const table = tableOf(workloads, [
    ['workload', ({ workload }) => workload],
    count('succeeded', 'done'),
    ['failed', failuresText],
    count('indeterminate', 'unclear'),
    ...(workloads.some(({ outcomes }) => outcomes.seen) ? [count('changes seen', 'seen')] : []),
    ['successes per second', ({ rate }) => rate.toFixed(1)],
    ...(['p50', 'p99', 'max'] as const).map(
      (name): Column<WorkloadFigures> => [
        name,
        ({ outcomes: { done } }) => (done ? durationText(done[`${name}Ms`]) : ''),
      ],
    ),
  ]);
  return { type: 'table', label: 'Operations by workload', table };
}

function failuresText({ outcomes }: WorkloadFigures): string {
  const kinds = (Object.keys(outcomes) as OutcomeKind[]).filter(
    (kind) => kind !== 'seen' && resultOf(kind) === 'failed',
  );
  return kinds.map((kind) => `${outcomes[kind]?.count} ${kind}`).join(', ') || '0';
}

/** Returns one row for each check, with its exemptions. Those that need attention come first. */
function checkRows({ findings, notApplied }: StressVerdict): readonly CheckRow[] {
  const keyOf = ({ about, claim }: Pick<CheckRow, 'about' | 'claim'>): string => `${about}: ${claim}`;
  const exemptions = Map.groupBy(notApplied, keyOf);
  const evaluated = findings.map(({ about, claim, outcome, details, seen }): CheckRow => {
    const shown = details
      .slice(0, detailsShown)
      .map((detail, index) => [detail, ...excerptOf(seen?.[index]?.source)].join('\n'));
    if (details.length > detailsShown) shown.push(`and ${details.length - detailsShown} more`);
    for (const { count, reason } of exemptions.get(keyOf({ about, claim })) ?? [])
      shown.push(`${countText(count, 'case')} exempted: ${reason}`);
    return { outcome: outcome === 'unknown' ? 'undecided' : outcome, about, claim, details: shown };
  });
  const skipped = notApplied
    .filter((each) => !findings.some((finding) => keyOf(finding) === keyOf(each)))
    .map(({ about, claim, reason }): CheckRow => ({ outcome: 'skipped', about, claim, details: [reason] }));
  return outcomeOrder.flatMap((outcome) => [...evaluated, ...skipped].filter((row) => row.outcome === outcome));
}

function conflictSection(conflict: Conflict): ReportSection {
  return {
    title: `The history of ${conflict.stuck.key} is not linearizable`,
    blocks: [
      { type: 'conflict', rows: conflictRows(conflict) },
      ...(conflict.note === undefined ? [] : [{ type: 'note', text: conflict.note } as const]),
      { type: 'note', text: 'The bars show the order of calls and returns, and are not to scale.' },
    ],
  };
}
