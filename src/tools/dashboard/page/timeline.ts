/** The events of the cluster, the newest first, and the lanes of the masters. */
import { lanesHeight, lanesMarks, lanesWidth } from '../../lab/picture/lanes.ts';
import { pictureStyle } from '../../lab/picture/picture.ts';
import type { TimelineRow } from '../messages.ts';
import { byId, element } from './dom.ts';
import { recentRun } from './recent-run.ts';
import { say } from './requests.ts';

const rowsMax = 300;

let rows: TimelineRow[] = [];
/** The difference between the clocks of the server and the browser. */
let aheadMs = 0;

export function addHappenings(added: readonly TimelineRow[], isFirst: boolean): void {
  // Many log entries must not push the elections out of the lanes.
  rows = [...rows, ...added.filter(({ type }) => type !== 'log')].slice(-rowsMax);
  const latest = added.at(-1);
  if (latest !== undefined && !isFirst) aheadMs = Math.max(aheadMs, latest.wallMs - Date.now());
  const list = byId('timeline');
  list.prepend(...added.map(lineOf).toReversed());
  while (list.children.length > rowsMax) list.lastElementChild?.remove();
  const told = added.findLast(({ type }) => type === 'leader');
  if (told !== undefined && !isFirst) say(`${told.about} ${told.text}`);
}

/** Removes all events. After a lost connection, the server sends them again. */
export function clearHappenings(): void {
  rows = [];
  byId('timeline').replaceChildren();
}

/** Returns the CSS classes of a row. The end of a fault has another colour than its start. */
function classOf({ type, text }: TimelineRow): string {
  return type === 'event' && /^(resumed|restarted|healed|joined)/.test(text) ? 'event mended' : type;
}

function lineOf(row: TimelineRow): HTMLElement {
  const { about, text, wallMs } = row;
  const date = new Date(wallMs);
  const time = `${date.toTimeString().slice(0, 8)}.${String(date.getMilliseconds()).padStart(3, '0')}`;
  const said = `${about === '' ? '' : `${about} `}${text}`;
  return element('li', { class: classOf(row) }, element('time', { datetime: date.toISOString() }, time), said);
}

/** Draws the roles of the masters and the faults, as the picture of any run does. */
export function drawLanes(masters: readonly string[]): void {
  const recording = recentRun(rows, masters, Date.now() + aheadMs);
  // The marks have all texts escaped.
  const marks = lanesMarks(recording, recording.lastedMs);
  byId('lanes').innerHTML = `<svg class="run" viewBox="0 0 ${lanesWidth} ${lanesHeight(recording)}">${marks}</svg>`;
}

/** The page's security policy allows no element `style`. */
export function styleLanes(): void {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(pictureStyle);
  document.adoptedStyleSheets = [sheet];
}
