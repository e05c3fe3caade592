/**
 * The playground's controls for simulated time: play, pause, single step and speed. They stay at the top of the screen.
 */

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { secondsText } from '../../../../lab/reports/core/format.ts';
import type { PlaygroundState } from '../../playground/core/remote.ts';
import type { Connection } from './connection.ts';

interface TimeBarProps {
  readonly state: PlaygroundState | null;
  readonly use: Connection['use'];
}

const speeds = [0.01, 0.1, 1, 10, 100];

export function TimeBar({ state, use }: TimeBarProps): VNode {
  const { isPlaying = true, nowMs = 0, reachedSpeed = null } = state ?? {};
  const [isRaftOnly, setRaftOnly] = useState(true);
  const setSpeed = (speed: number): void => use((controls) => controls.setSpeed(speed));
  return (
    <div class="time-bar" role="group" aria-label="Simulated time">
      <div class="row">
        <button type="button" class="play" onClick={() => use((controls) => controls.play(!isPlaying))}>
          {isPlaying ? 'Pause time' : 'Play'}
        </button>
        <button type="button" onClick={() => use((controls) => controls.step(isRaftOnly ? 'raft' : 'all'))}>
          Next message
        </button>
        <label>
          <input type="checkbox" checked={isRaftOnly} onChange={() => setRaftOnly(!isRaftOnly)} /> Raft only
        </label>
        <select
          aria-label="Speed"
          value={state?.speed ?? 1}
          onChange={({ currentTarget }) => setSpeed(Number(currentTarget.value))}
        >
          {speeds.map((speed) => (
            <option value={speed}>{speed} ×</option>
          ))}
        </select>
        <span class="now" role="timer">
          {secondsText(nowMs, 3)}
        </span>
        {reachedSpeed !== null && <span class="soft">reaches {reachedSpeed.toFixed(1)} ×</span>}
      </div>
    </div>
  );
}
