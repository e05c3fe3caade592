/**
 * The visual styles of the timeline chart and the Raft diagram, and the legend that explains them. A look is a named
 * style, such as `leader` or `cut`. The strong colours are from the colour-blind-safe palette of Okabe and Ito.
 */
import { type Drawing, moved, type Shape, shape } from './shapes.ts';
import { textWidth } from './text-width.ts';

const blue = '#0072b2';
const red = '#d55e00';
const green = '#009e73';
const purple = '#cc79a7';
const amber = '#e69f00';
const grey = '#6e7781';
const line = { stroke: 'currentColor', 'stroke-opacity': 0.25, 'stroke-width': 1.5 } as const;

/** For each look, the form of its sample in a legend, its meaning, and its attributes. */
const looks = {
  leader: ['box', 'leader', { fill: blue }],
  follower: ['box', 'follower', { fill: '#c3d5e3' }],
  candidate: ['box', 'candidate', { fill: purple }],
  running: ['box', 'running', { fill: '#bfe3d3' }],
  degraded: ['box', 'degraded', { fill: '#f5cf8e' }],
  paused: ['box', 'paused', { fill: '#e9dfb4' }],
  down: ['box', 'down', { fill: grey }],
  held: ['box', 'held', { fill: '#9fd0ef' }],
  free: ['box', 'no holder', { fill: '#e4e7eb' }],
  contested: ['box', 'several believe that they hold it', { fill: '#a33c00' }],
  fault: ['box', 'fault', { fill: red, 'fill-opacity': 0.28 }],
  done: ['box', 'succeeded', { fill: green }],
  failed: ['box', 'failed', { fill: red }],
  unclear: ['box', 'indeterminate', { fill: amber }],
  uncounted: ['box', 'failed request (not counted)', { fill: grey, 'fill-opacity': 0.55 }],
  committed: ['box', 'committed', { fill: green, 'fill-opacity': 0.4, stroke: green }],
  uncommitted: ['box', 'uncommitted', { fill: amber, 'fill-opacity': 0.3, stroke: amber, 'stroke-dasharray': '3 2' }],
  compacted: ['box', 'compacted', { fill: grey, 'fill-opacity': 0.3 }],
  missing: ['box', 'missing entry', { fill: 'none', ...line, 'stroke-width': 1 }],
  site: ['box', 'site', { fill: blue, stroke: blue, opacity: 0.16, 'stroke-linejoin': 'round' }],
  link: ['line', 'link', line],
  cut: ['line', 'cut link', { stroke: red, 'stroke-width': 2, 'stroke-dasharray': '2 5' }],
  disturbed: ['line', 'slow or lossy link', { stroke: amber, 'stroke-width': 1.5, 'stroke-dasharray': '7 3' }],
  timer: ['line', 'election timer', { fill: 'none', stroke: '#a0785a', 'stroke-width': 3.5 }],
  entries: ['arrow', 'entries', { fill: blue }],
  vote: ['arrow', 'vote', { fill: purple }],
  message: ['arrow', 'other message', { fill: grey }],
} as const;

export type Look = keyof typeof looks;

export const softText = { 'fill-opacity': 0.72 } as const;
export const faultLine = { stroke: red, 'stroke-width': 2 } as const;

export function attributesOf(look: Look): Shape['attributes'] {
  return { class: look, ...looks[look][2] };
}

/** Returns the colour of text on a mark. */
export function inkOn(look: Look): string {
  return look === 'leader' || look === 'down' || look === 'contested' ? '#fff' : '#1b1f24';
}

const legendRowHeight = 19;

/** Returns a legend with the looks that are used, and then notes without a mark, in as many rows as it needs. */
export function legendOf(used: ReadonlySet<string>, notes: readonly string[], width: number): Drawing {
  const shown = (Object.keys(looks) as Look[]).filter((look) => used.has(look));
  const items = [
    ...shown.map((look) => ({ text: looks[look][1], indent: looks[look][0] === 'line' ? 21 : 15, look })),
    ...notes.map((text) => ({ text, indent: 0, look: null })),
  ];
  let x = 0;
  let y = 0;
  const shapes = items.map(({ text, indent, look }) => {
    const needed = indent + textWidth(text);
    if (x > 0 && x + needed > width) {
      x = 0;
      y += legendRowHeight;
    }
    const left = Math.round(x);
    x += needed + 14;
    const label = shape('text', { x: indent, y: 13, ...softText }, text);
    return moved(left, y, look === null ? [label] : [sampleOf(look), label]);
  });
  return { width, height: items.length === 0 ? 0 : y + legendRowHeight, shapes };
}

function sampleOf(look: Look): Shape {
  const [form, , attributes] = looks[look];
  if (form === 'arrow') return shape('path', { d: 'M0 8v2h5v3l7-4l-7-4v3z', ...attributes });
  if (form === 'line') return shape('line', { x1: 0, x2: 17, y1: 9, y2: 9, ...attributes });
  return shape('rect', { x: 0.5, y: 4, width: 10, height: 10, rx: 2, ...attributes });
}
