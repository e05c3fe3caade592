/** The picture of a run, as one SVG for slides, and as a part of a page in which one can move through time. */

import { seriesColors } from '../html.ts';
import { lanesHeight, lanesMarks, lanesWidth } from './lanes.ts';
import { type Recording, tellingMoment } from './recording.ts';
import { ringMarks, ringSize } from './ring.ts';

const [blue, red, green, purple, amber] = seriesColors;
const gap = 30;

/** The variables are those of a page. An SVG by itself has the light colours. */
export const pictureStyle = `
.run text { font: 12px system-ui, sans-serif; fill: var(--ink, #1b1f24); } .run .soft { fill: var(--soft, #59636e); }
.run .halo { paint-order: stroke; stroke: var(--ground, #fff); stroke-width: 3px; }
.run .grid, .run .link { stroke: var(--line, #d1d9e0); stroke-width: 1.5; } .run .missing { fill: none; stroke: var(--line, #d1d9e0); }
.run .cut { stroke: ${red}; stroke-dasharray: 2 6; } .run .disturbed { stroke: ${amber}; stroke-dasharray: 8 3; }
.run .site { fill: ${blue}; stroke: ${blue}; opacity: .16; stroke-linecap: round; stroke-linejoin: round; }
.run .area { fill: ${red}; fill-opacity: .14; } .run .cursor { stroke: var(--ink, #1b1f24); stroke-width: 1.5; }
.run .leader { fill: ${blue}; } .run .follower { fill: #c3d5e3; } .run .candidate { fill: ${purple}; } .run .paused { fill: #e9dfb4; } .run .down { fill: #6e7781; }
.run .done { fill: ${green}; } .run .failed { fill: ${red}; } .run .unclear { fill: ${amber}; } .run .disc { stroke: var(--ground, #fff); stroke-width: 3; }
.run .running { fill: #bfe3d3; } .run .degraded { fill: #f5cf8e; } .run .on-running, .run .on-degraded { fill: #1b1f24; }
.run .on-leader, .run .on-down { fill: #fff; } .run .on-follower, .run .on-candidate, .run .on-paused { fill: #1b1f24; }`;

export const playerStyle = `
.picture { display: flex; flex-wrap: wrap; gap: 1.5rem; align-items: flex-start; }
.picture .plot { flex: 3 1 44rem; min-width: 0; } .picture .ring { flex: 1 1 20rem; max-width: 28rem; }
.player { display: flex; flex-wrap: wrap; gap: .7rem; align-items: center; margin: 1rem 0; } .player input { flex: 1 1 12rem; padding: 0; }
.player button, .player select { font: inherit; width: auto; padding: .2rem .8rem; } `;

const reportStyle = ' body { max-width: 84rem; } pre { overflow-x: auto; }';

/** Returns an SVG file with the lanes, and beside them the cluster at a moment. */
export function pictureSvg(recording: Recording, atMs = tellingMoment(recording)): string {
  const width = lanesWidth + gap + ringSize + gap;
  const height = Math.max(lanesHeight(recording), ringSize) + gap;
  const lanesTop = (height - lanesHeight(recording)) / 2;
  return `<svg xmlns="http://www.w3.org/2000/svg" class="run" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}">
<style>${pictureStyle}</style><rect width="100%" height="100%" fill="#fff"/>
<g transform="translate(${gap / 2} ${lanesTop})">${lanesMarks(recording, atMs)}</g>
<g transform="translate(${lanesWidth + gap} ${(height - ringSize) / 2})">${ringMarks(recording, atMs)}</g>
</svg>
`;
}

/** Returns the HTML of the picture with its controls. It needs `pictureStyle` and `playerStyle`. */
export function playerHtml(recording: Recording, atMs: number): string {
  const speeds = [0.02, 0.1, 1, 10].map(
    (speed) => `<option${speed === 0.1 ? ' selected' : ''} value="${speed}">${speed} ×</option>`,
  );
  return `<div class="picture">
<div class="plot"><svg class="run lanes" viewBox="0 0 ${lanesWidth} ${lanesHeight(recording)}" role="img" aria-label="The roles of masters and the operations of clients over time">${lanesMarks(recording, atMs)}</svg></div>
<svg class="run ring" viewBox="0 0 ${ringSize} ${ringSize}" role="img" aria-label="The cluster at the chosen moment">${ringMarks(recording, atMs)}</svg>
</div>
<div class="player"><button class="play" type="button">Play</button><input type="range" min="0" max="${Math.ceil(recording.lastedMs)}" step="1" value="${Math.round(atMs)}" aria-label="The moment, in milliseconds"><select aria-label="Speed">${speeds.join('')}</select><button class="save" type="button">Save as SVG</button></div>`;
}

/** Returns the picture as a part of a report. `player` is the script that moves it. A report can have several. */
export function pictureHtml(recording: Recording, player: string, atMs = tellingMoment(recording)): string {
  const data = JSON.stringify(recording).replaceAll('<', '\\u003c');
  return `<div><style>${pictureStyle}${playerStyle}${reportStyle}</style>
${playerHtml(recording, atMs)}
<p class="note">Dotted links are cut, and dashed ones are slow or lossy. Dots are messages, each shown for 20 ms: blue with entries, purple about votes. The squares are the newest entries of each log: green if committed, amber if not yet.</p>
<script class="recording" type="application/json">${data}</script>
<script>${player}</script></div>`;
}
