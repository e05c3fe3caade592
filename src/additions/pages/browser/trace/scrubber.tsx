/**
 * The trace viewer's slider through time. Behind it is a histogram of the messages that match the filter, with marks
 * for the violation of a check and for its causes.
 */
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { seconds } from '../../../../lab/replay/core/lines.ts';
import type { TraceRow } from '../../../../lab/replay/core/view/trace-view.ts';
import type { Exploration } from './use-exploration.ts';

const bins = 200;
const height = 30;
/** The slider has this many steps, so that an arrow key moves it visibly. */
const steps = 1_000;

export function Scrubber({ exploration }: { readonly exploration: Exploration }): VNode {
  const { rows, matching, atMs, moveTo } = exploration;
  const fromMs = rows[0]?.atMs ?? 0;
  const untilMs = rows.at(-1)?.atMs ?? 0;
  const shareOf = (timeMs: number): number => (timeMs - fromMs) / (untilMs - fromMs || 1);
  const marks = useMemo(() => marksOf(rows, matching, shareOf), [rows, matching]);
  return (
    <div class="scrubber">
      <strong style={{ '--share': `${100 * Math.min(1, Math.max(0, shareOf(atMs)))}%` }}>{seconds(atMs)}</strong>
      <svg viewBox={`0 0 ${bins} ${height}`} preserveAspectRatio="none" aria-hidden="true">
        {marks}
      </svg>
      <input
        type="range"
        aria-label="Time"
        aria-valuetext={seconds(atMs)}
        max={steps}
        value={Math.round(shareOf(atMs) * steps)}
        onInput={({ currentTarget }) => moveTo(fromMs + (currentTarget.valueAsNumber / steps) * (untilMs - fromMs))}
      />
      <p class="soft">
        <span>{seconds(fromMs)}</span>
        <span>{seconds(untilMs)}</span>
      </p>
    </div>
  );
}

function marksOf(rows: readonly TraceRow[], matching: readonly number[], shareOf: (atMs: number) => number): VNode {
  const counts = new Array<number>(bins).fill(0);
  for (const index of matching) {
    const bin = Math.min(bins - 1, Math.floor(shareOf(rows[index]?.atMs ?? 0) * bins));
    counts[bin] = (counts[bin] ?? 0) + 1;
  }
  // With the square root, a burst does not flatten all other bars.
  const scale = height / Math.sqrt(Math.max(1, ...counts));
  const bars = counts.map((count, bin) => `M${bin} ${height}v${-Math.sqrt(count) * scale}h1V${height}z`);
  return (
    <g>
      <path class="bars" d={bars.join('')} />
      {rows
        .filter(({ isCause }) => isCause)
        .map(({ type, atMs }) => (
          <path class={`mark ${type}`} d={`M${shareOf(atMs) * bins} 0V${height}`} />
        ))}
    </g>
  );
}
