/**
 * The root component of the trace viewer, a page for debugging a simulated run. It shows the violation of a check with
 * its source code, the list of messages, the selected message, and a chart of the run.
 */
import type { VNode } from 'preact';
import type { TracePage } from '../../../../lab/replay/core/view/trace-view.ts';
import { Page, Section } from '../components/layout.tsx';
import { RunPlayer } from '../components/run-player.tsx';
import { Filters } from './filters.tsx';
import { RowDetails } from './row-details.tsx';
import { RowList } from './row-list.tsx';
import { Scrubber } from './scrubber.tsx';
import { Source } from './source.tsx';
import { useExploration } from './use-exploration.ts';

export function TraceViewer({ page }: { readonly page: TracePage }): VNode {
  const { title, problem, line, notes, rows, excerpts, recording, log = [] } = page;
  const exploration = useExploration(rows);
  return (
    <Page title={title}>
      <div class="trace">
        <div class="trace-column">
          <div class="summary">
            {problem !== '' && <pre class="problem">{problem}</pre>}
            {notes.map((note) => (
              <p class="soft">{note}</p>
            ))}
          </div>
          <section class="messages" aria-label="Messages">
            <Scrubber exploration={exploration} />
            <Filters exploration={exploration} />
            <RowList exploration={exploration} />
          </section>
        </div>
        <div class="trace-column">
          {line !== undefined && (
            <section class="origin" aria-label="Source of the violation">
              <Source place={line} excerpts={excerpts} isViolation />
            </section>
          )}
          <RowDetails page={page} exploration={exploration} />
        </div>
      </div>
      {recording !== undefined && (
        <Section title="The cluster">
          <RunPlayer
            recording={recording}
            atMs={Math.min(Math.max(recording.fromMs ?? 0, exploration.atMs), recording.lastedMs)}
            onMove={exploration.moveTo}
          />
        </Section>
      )}
      {log.length > 0 && (
        <Section title="The end of its log">
          <pre class="card">{log.join('\n')}</pre>
        </Section>
      )}
    </Page>
  );
}
