/** The part of a report in which the reader chooses one of several recorded runs, and plays it. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { initialMoment, type Recording } from '../../../../lab/reports/core/picture/recording.ts';
import type { NamedRecording } from '../../../../lab/reports/core/report-page.ts';
import { RunPlayer } from '../components/run-player.tsx';

export function Runs({ runs }: { readonly runs: readonly NamedRecording[] }): VNode {
  const [chosen, choose] = useState(0);
  const run = runs[chosen];
  return (
    <>
      {runs.length > 1 && (
        <div class="row" role="group" aria-label="The run that is shown">
          {runs.map(({ name }, index) => (
            <button type="button" aria-pressed={index === chosen} onClick={() => choose(index)}>
              {name}
            </button>
          ))}
        </div>
      )}
      {run !== undefined && <Run key={chosen} recording={run.recording} />}
    </>
  );
}

function Run({ recording }: { readonly recording: Recording }): VNode {
  const [atMs, moveTo] = useState(initialMoment(recording));
  return <RunPlayer recording={recording} atMs={atMs} onMove={moveTo} />;
}
