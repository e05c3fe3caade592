/**
 * Renders a recorded run as one SVG file for `Timeline.toSvg`: the timeline chart, and beside it the cluster at one
 * moment. It is meant for slides and documents.
 */

import { drawLanes } from './lanes.ts';
import { drawMoment } from './moment.ts';
import { initialMoment, type Recording } from './recording.ts';
import { moved, shape, svgText, textStyle } from './shapes.ts';

const lanesWidth = 720;
const margin = 16;

/** Returns the lanes, and beside them the cluster at a moment. */
export function pictureSvg(recording: Recording, atMs = initialMoment(recording)): string {
  const lanes = drawLanes(recording, lanesWidth);
  const ring = drawMoment(recording, atMs);
  const width = lanes.width + ring.width + 4 * margin;
  const height = Math.max(lanes.height, ring.height) + 2 * margin;
  const frame = { xmlns: 'http://www.w3.org/2000/svg', viewBox: `0 0 ${width} ${height}`, width, height };
  const picture = shape(
    'svg',
    { ...frame, color: '#1b1f24', ...textStyle },
    shape('rect', { width, height, fill: '#fff' }),
    moved(margin, margin, [...lanes.shapes, lanes.cursorAt(atMs)]),
    moved(lanes.width + 3 * margin, margin, ring.shapes),
  );
  return `${svgText(picture)}\n`;
}
