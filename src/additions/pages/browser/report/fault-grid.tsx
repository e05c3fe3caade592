/**
 * A report's grid of the single faults that a fault search has tried. It has a row for each place where a fault can be
 * injected, a column for each kind of fault, and a mark for each duration.
 */
import type { VNode } from 'preact';
import { countText } from '../../../../lab/reports/core/format.ts';
import type { FaultGrid, GridMark } from '../../../../lab/reports/core/report-page.ts';
import { DataTable } from '../components/data-table.tsx';

export function FaultGrids({ grids }: { readonly grids: readonly FaultGrid[] }): VNode {
  return (
    <>
      <ul class="legend">
        <li class="mark failing">broke the test</li>
        <li class="mark tried">tried</li>
        <li class="mark untried">never tried</li>
        <li>Each mark is one duration. A fault without a mark does not apply to that place.</li>
        <li>In a fault plan, “hold” is delay, “lose” is drop, and “cut off” is isolate, partition or drop.</li>
      </ul>
      {grids.map(gridView)}
    </>
  );
}

function gridView({ faults, places }: FaultGrid, index: number): VNode {
  const rows = places.map(({ name, cells }) => {
    const marks = cells.flat();
    return [
      <div class="long">{name}</div>,
      <div data-column="tried">{`${marks.filter(({ runs }) => runs > 0).length} of ${marks.length}`}</div>,
      ...cells.map((cell, column) =>
        cell.length === 0 ? null : <div data-column={faults[column]}>{cell.map(markView)}</div>,
      ),
    ];
  });
  return (
    <div class="fault-grid">
      <DataTable label={`Faults by place, grid ${index + 1}`} columns={['place', 'tried', ...faults]} rows={rows} />
    </div>
  );
}

function markView({ duration, runs, failures }: GridMark): VNode {
  const kind = failures > 0 ? 'failing' : runs > 0 ? 'tried' : 'untried';
  const state = {
    failing: `broke the test in ${failures} of ${countText(runs, 'run')}`,
    tried: `tried in ${countText(runs, 'run')}`,
    untried: 'never tried',
  }[kind];
  const label = duration === '' ? state : `${duration}: ${state}`;
  return (
    <div class={`mark ${kind}`} role="img" aria-label={label} title={label}>
      {duration}
    </div>
  );
}
