/**
 * Starts the nodes of a large cluster in waves, as fast as the masters register them. If thousands asked at the same
 * moment, their requests would time out and be repeated, and a slow machine would do several times the work.
 */
import { Deadline, type WaitClock } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';

export interface WaveParts {
  readonly clock: WaitClock;
  readonly isReady: (node: string) => Promise<boolean>;
  readonly start: (nodes: readonly string[]) => Promise<void>;
  readonly progress: (text: string) => void;
}

const nodesPerWave = 250;
/** The waves that register at the same time. With one, the masters would idle between two waves. */
const wavesAtOnce = 2;
/** After this time for one wave, the other nodes start at once, so that the start fails in time and names the cause. */
const waveMsMax = 30_000;

/** Returns the nodes that do not start together with the masters. */
export function laterNodes(nodes: readonly string[]): readonly string[] {
  return nodes.slice(wavesAtOnce * nodesPerWave);
}

/** Starts the `laterNodes`. Nodes of an earlier run are still Ready, so nobody waits for them. */
export async function startLaterNodes(nodes: readonly string[], parts: WaveParts): Promise<void> {
  const waiting = [...laterNodes(nodes)];
  for (let last = nodesPerWave - 1; waiting.length > 0; last += nodesPerWave) {
    parts.progress(`starting nodes: ${nodes.length - waiting.length} of ${nodes.length}`);
    const isInTime = await waitUntil(new Deadline(parts.clock, waveMsMax), () => parts.isReady(nodes[last] as string));
    await parts.start(waiting.splice(0, isInTime ? nodesPerWave : waiting.length));
  }
}
