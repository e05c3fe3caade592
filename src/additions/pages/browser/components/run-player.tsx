/**
 * A component that draws the recording of a cluster's run: the roles of the masters and the operations of clients over
 * time, and the cluster at one moment. It has controls to move through time.
 */
import './run-player.css';
import type { VNode } from 'preact';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { drawLanes } from '../../../../lab/reports/core/picture/lanes.ts';
import { drawMoment } from '../../../../lab/reports/core/picture/moment.ts';
import { pictureSvg } from '../../../../lab/reports/core/picture/picture.ts';
import type { Recording } from '../../../../lab/reports/core/picture/recording.ts';
import { saveFile } from './save-file.ts';
import { Svg } from './svg.tsx';
import { useWidth } from './use-width.ts';

interface RunPlayerProps {
  readonly recording: Recording;
  /** The moment that is shown, in the time of the recording. */
  readonly atMs: number;
  /** Is called when the reader chooses another moment, and for each frame while the run plays. */
  readonly onMove: (atMs: number) => void;
  /** False leaves out Play and the speed, for a page that has its own. Default: true. */
  readonly canPlay?: boolean;
}

const speeds = [0.02, 0.1, 1, 10];

export function RunPlayer(props: RunPlayerProps): VNode {
  const { recording, atMs } = props;
  const [measured, width] = useWidth();
  const lanes = useMemo(() => width > 0 && drawLanes(recording, width), [recording, width]);
  return (
    <div class="run-player">
      <div ref={measured}>
        {lanes && (
          <Svg
            label="The roles of masters and the operations of clients over time"
            drawing={lanes}
            overlay={lanes.cursorAt(atMs)}
          />
        )}
        <Controls {...props} />
      </div>
      <Svg label="The cluster at the chosen moment" drawing={drawMoment(recording, atMs)} />
    </div>
  );
}

function Controls({ recording, atMs, onMove, canPlay = true }: RunPlayerProps): VNode {
  const { fromMs = 0, lastedMs } = recording;
  const [speed, setSpeed] = useState(0.1);
  const [isPlaying, setPlaying] = useState(false);
  const isAtEnd = atMs >= lastedMs;
  // The page can also move to the end by itself.
  useLayoutEffect(() => {
    if (isAtEnd) setPlaying(false);
  }, [isAtEnd]);
  useLayoutEffect(() => {
    if (!isPlaying) return undefined;
    let shownMs = isAtEnd ? fromMs : atMs;
    let lastMs = performance.now();
    let frame = requestAnimationFrame(function advance(nowMs) {
      shownMs = Math.min(lastedMs, shownMs + Math.max(0, nowMs - lastMs) * speed);
      lastMs = nowMs;
      onMove(shownMs);
      if (shownMs >= lastedMs) setPlaying(false);
      else frame = requestAnimationFrame(advance);
    });
    return () => cancelAnimationFrame(frame);
  }, [isPlaying, speed]);
  return (
    <div class="row">
      {canPlay && (
        <button type="button" onClick={() => setPlaying(!isPlaying)}>
          {isPlaying ? 'Pause' : 'Play'}
        </button>
      )}
      <input
        type="range"
        aria-label="The moment, in milliseconds"
        min={Math.floor(fromMs)}
        max={Math.ceil(lastedMs)}
        value={atMs}
        onInput={({ currentTarget }) => {
          setPlaying(false);
          onMove(Number(currentTarget.value));
        }}
      />
      {canPlay && (
        <select aria-label="Speed" value={speed} onChange={({ currentTarget }) => setSpeed(+currentTarget.value)}>
          {speeds.map((each) => (
            <option value={each}>{each} ×</option>
          ))}
        </select>
      )}
      <button type="button" onClick={() => saveFile('run.svg', 'image/svg+xml', pictureSvg(recording, atMs))}>
        Save as SVG
      </button>
    </div>
  );
}
