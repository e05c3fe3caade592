/**
 * The dashboard's chart of the last minutes: the roles of the masters, their logs and the faults. It follows the live
 * cluster while its slider is at the end, and otherwise shows the chosen moment.
 */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { Recording } from '../../../../lab/reports/core/picture/recording.ts';
import { RunPlayer } from '../components/run-player.tsx';
import { useControls, useView } from './context.ts';
import { Absence } from './stale.tsx';

export function RecentRun({ canPlay }: { readonly canPlay: boolean }): VNode {
  const latest = useView(useControls().source, { type: 'recording' });
  const [held, hold] = useState<{ readonly recording: Recording; readonly atMs: number } | null>(null);
  const recording = held?.recording ?? latest.view;
  return (
    <section class="section recent-run" aria-label="The last minutes">
      {recording === null ? (
        <Absence of={latest} />
      ) : (
        <RunPlayer
          recording={recording}
          atMs={held?.atMs ?? recording.lastedMs}
          onMove={(atMs) => hold(atMs >= Math.floor(recording.lastedMs) ? null : { recording, atMs })}
          canPlay={canPlay}
        />
      )}
      {held !== null && (
        <p class="row">
          <span class="stale-mark">The picture shows the past</span>
          <button type="button" onClick={() => hold(null)}>
            Back to now
          </button>
        </p>
      )}
    </section>
  );
}
