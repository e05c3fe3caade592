/** The dashboard's section that lists the events of the cluster, the newest first. */
import type { VNode } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { TimelineRow } from '../../dashboard/core/messages.ts';
import { Section } from '../components/layout.tsx';
import { useControls, useView } from './context.ts';

const rowsMax = 300;

export function Timeline({ timeText }: { readonly timeText: (wallMs: number) => string }): VNode {
  const { source, say } = useControls();
  const { view: rows } = useView(source, { type: 'timeline' });
  const [showsLogs, showLogs] = useState(true);
  const seenId = useRef<number | null>(null);
  useEffect(() => {
    const elected = rows?.findLast(({ type }) => type === 'leader');
    if (elected !== undefined && elected.id > (seenId.current ?? Infinity)) say(`${elected.about} ${elected.text}`);
    seenId.current = rows?.at(-1)?.id ?? null;
  }, [rows]);
  const lines = useMemo(() => {
    const shown = (rows ?? []).filter(({ type }) => showsLogs || type !== 'log').slice(-rowsMax);
    return shown.toReversed().map((row) => (
      <li key={row.id} class={classOf(row)}>
        <time>{timeText(row.wallMs)}</time>
        <span>{`${row.about} ${row.text}`.trim()}</span>
      </li>
    ));
  }, [rows, showsLogs]);
  const beside = (
    <label>
      <input type="checkbox" checked={showsLogs} onChange={() => showLogs(!showsLogs)} /> Show log entries
    </label>
  );
  return (
    <Section title="What happens" beside={beside}>
      <ol class="scroll happenings" tabIndex={0} aria-label="Events, the newest first" reversed>
        {lines.length === 0 ? <li class="soft">Nothing has happened yet.</li> : lines}
      </ol>
    </Section>
  );
}

/** Returns the local time of day, with milliseconds. */
export function timeOfDay(wallMs: number): string {
  const date = new Date(wallMs);
  return `${date.toTimeString().slice(0, 8)}.${String(date.getMilliseconds()).padStart(3, '0')}`;
}

/** The end of a fault has another colour than its start. */
function classOf({ type, text }: TimelineRow): string {
  if (type !== 'event') return type === 'log' ? 'soft' : 'election';
  return /^(resumed|restarted|healed|joined)| ends$/.test(text) ? 'repair' : 'trouble';
}
