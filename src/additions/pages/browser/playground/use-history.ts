/** Keeps the run of the playground in the browser's history, so that a reload and the Back button return to it. */
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { addressOf, type Position, type Run } from '../../playground/core/address.ts';
import type { PlaygroundState } from '../../playground/core/remote.ts';

/** Browsers limit how often a page may write its history. */
const saveEveryMs = 500;

/** Writes the actions to the address, and the position to the state of its entry. `run` is the one that was opened. */
export function useHistory({ setup, actions, guide }: Run, state: PlaygroundState | null): void {
  const address = useMemo(() => state && addressOf(state.run), [state?.performed.length, state?.run.guide?.step]);
  // A link stays in the address until its run has changed.
  const saved = useRef<{ readonly address: string; readonly hash: string } | null>(null);
  saved.current ??= { address: addressOf({ setup, actions, ...(guide && { guide }) }), hash: location.hash };
  const isReplaying = state?.replaysUntilMs !== null;
  const moment = state?.isPlaying
    ? Math.floor(performance.now() / saveEveryMs)
    : `${state?.nowMs} ${state?.lastMessage}`;
  useLayoutEffect(() => {
    // If the address is not the one that was saved, the user has gone to another entry.
    if (state === null || address === null || isReplaying || location.hash !== saved.current?.hash) return;
    const { nowMs, lastMessage, speed, isPlaying } = state;
    const position: Position = { atMs: nowMs, lastMessage, speed, isPlaying };
    history.replaceState(position, '', address === saved.current.address ? null : `#${address}`);
    saved.current = { address, hash: location.hash };
  }, [address, moment, isReplaying, state?.speed, state?.isPlaying]);
}
