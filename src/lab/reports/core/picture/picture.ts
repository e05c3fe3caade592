/** The picture of a run as one SVG file, for slides and documents. */

import { drawLanes } from './lanes.ts';
import { type Recording, tellingMoment } from './recording.ts';
import { drawRing } from './ring.ts';
import { moved, shape, svgText, textStyle } from './shapes.ts';

const lanesWidth = 720;
const margin = 16;

/** Returns the lanes, and beside them the cluster at a moment. */
export function pictureSvg(recording: Recording, atMs = tellingMoment(recording)): string {
  const lanes = drawLanes(recording, lanesWidth);
  const ring = drawRing(recording, atMs);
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

export const playerStyle = `
.picture { display: flex; flex-wrap: wrap; gap: 1.5rem; align-items: flex-start; }
.picture .plot { flex: 3 1 44rem; min-width: 0; } .picture .ring { flex: 1 1 20rem; max-width: 28rem; }
.player { display: flex; flex-wrap: wrap; gap: .7rem; align-items: center; margin: 1rem 0; } .player input { flex: 1 1 12rem; padding: 0; }
.player button, .player select { font: inherit; width: auto; padding: .2rem .8rem; } `;

const reportStyle = ' body { max-width: 84rem; } pre { overflow-x: auto; }';

export function drawingsHtml(recording: Recording, atMs: number): string {
  return `<div class="plot">${pictureSvg(recording, atMs)}</div>`;
}

/** Returns the HTML of the picture with its controls. It needs `playerStyle`. */
function playerHtml(recording: Recording, atMs: number): string {
  const speeds = [0.02, 0.1, 1, 10].map(
    (speed) => `<option${speed === 0.1 ? ' selected' : ''} value="${speed}">${speed} ×</option>`,
  );
  return `<div class="picture">
${drawingsHtml(recording, atMs)}
</div>
<div class="player"><button class="play" type="button">Play</button><input type="range" min="0" max="${Math.ceil(recording.lastedMs)}" step="1" value="${Math.round(atMs)}" aria-label="The moment, in milliseconds"><select aria-label="Speed">${speeds.join('')}</select><button class="save" type="button">Save as SVG</button></div>`;
}

/** Returns the picture as a part of a report. `player` is the script that moves it. A report can have several. */
export function pictureHtml(recording: Recording, player: string, atMs = tellingMoment(recording)): string {
  const data = JSON.stringify(recording).replaceAll('<', '\\u003c');
  return `<div><style>${playerStyle}${reportStyle}</style>
${playerHtml(recording, atMs)}
<script class="recording" type="application/json">${data}</script>
<script>${player}</script></div>`;
}
