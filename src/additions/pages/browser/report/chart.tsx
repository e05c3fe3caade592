/** The components with which a report page shows a chart of the library Observable Plot, and its legend. */
import { type PlotOptions, plot } from '@observablehq/plot';
import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { useWidth } from '../components/use-width.ts';

interface ChartProps {
  readonly label: string;
  /** Is called again when the width changes. */
  readonly optionsFor: (width: number) => PlotOptions;
}

export function Chart({ label, optionsFor }: ChartProps): VNode {
  const [measured, width] = useWidth();
  const frame = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (width === 0) return;
    const style = { fontSize: '12px', display: 'block' };
    frame.current?.replaceChildren(plot({ width, style, ...optionsFor(width) }));
  }, [width, optionsFor]);
  return (
    <div ref={measured}>
      <div ref={frame} role="img" aria-label={label} />
    </div>
  );
}

/** One entry of a legend. Its children are the shapes of the sample, around the origin. */
export function Key({ text, children }: { readonly text: string; readonly children: ComponentChildren }): VNode {
  return (
    <li>
      <svg width="20" height="14" viewBox="-10 -7 20 14" aria-hidden="true">
        {children}
      </svg>
      {text}
    </li>
  );
}
