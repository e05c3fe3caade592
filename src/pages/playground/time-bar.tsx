/** The controls of simulated time. They stay at the top of the screen. */

import type { ComponentChildren, VNode } from 'preact';
import { secondsText } from '../../lab/reports/core/format.ts';
import type { PlaygroundState } from '../../playground/core/remote.ts';
import type { Connection } from './connection.ts';

interface TimeBarProps {
  readonly state: PlaygroundState | null;
  readonly use: Connection['use'];
  /** Stands at the end. */
  readonly children: ComponentChildren;
}

const speeds = [0.01, 0.1, 1, 10, 100];

export function TimeBar({ state, use, children }: TimeBarProps): VNode {
  const { isPlaying = true, nowMs = 0, reachedSpeed = null, stepped = [] } = state ?? {};
  const setSpeed = (speed: number): void => use((controls) => controls.setSpeed(speed));
  return (
    <div class="time-bar" role="group" aria-label="Simulated time">
      <div class="row">
        <button type="button" class="play" onClick={() => use((controls) => controls.play(!isPlaying))}>
          {isPlaying ? 'Pause time' : 'Play'}
        </button>
        <button type="button" onClick={() => use((controls) => controls.step())}>
          Next message
        </button>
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
        <span class="row end">{children}</span>
      </div>
      <ul class="stepped" aria-label="Messages of the last step" aria-live="polite">
        {stepped.map((message) => (
          <li>{message}</li>
        ))}
      </ul>
    </div>
  );
}
