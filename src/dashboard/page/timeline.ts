/** The events of the cluster, the newest first. */
import type { TimelineRow } from '../core/messages.ts';
import { byId, element } from './dom.ts';
import { say } from './requests.ts';

const rowsMax = 300;

export function addHappenings(added: readonly TimelineRow[], isFirst: boolean): void {
  const list = byId('timeline');
  list.prepend(...added.map(lineOf).toReversed());
  while (list.children.length > rowsMax) list.lastElementChild?.remove();
  const reported = added.findLast(({ type }) => type === 'leader');
  if (reported !== undefined && !isFirst) say(`${reported.about} ${reported.text}`);
}

/** Removes all events. After a lost connection, the server sends them again. */
export function clearHappenings(): void {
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
