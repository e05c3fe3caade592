/**
 * Counts the messages between each pair of actors, for the dashboard's table of message rates. To keep that table
 * short, all nodes are counted together, and so are the pairs with the fewest messages.
 */
import type { MessageRate } from './messages.ts';

interface Count {
  messages: number;
  bytes: number;
}

/**
 * The largest number of pairs that are counted separately. A large cluster has thousands, and nobody watches for long.
 */
const pairsMax = 10_000;
const others = 'others';

export class MessageRates {
  #counts = new Map<string, Count>();

  take(message: { readonly from: string; readonly to: string; readonly bytes: number }): void {
    const pair = `${labelOf(message.from)} ${labelOf(message.to)}`;
    const key = this.#counts.has(pair) || this.#counts.size < pairsMax ? pair : `${others} ${others}`;
    const count = this.#counts.get(key) ?? { messages: 0, bytes: 0 };
    count.messages += 1;
    count.bytes += message.bytes;
    this.#counts.set(key, count);
  }

  /** Returns the busiest pairs since the last call, `durationMs` ago, and all others in one row. Then starts again. */
  read(durationMs: number, rowsMax: number): readonly MessageRate[] {
    const perSecond = (amount: number): number => Math.round((amount * 1_000) / durationMs);
    const sorted = [...this.#counts].toSorted(([, left], [, right]) => right.messages - left.messages);
    this.#counts = new Map();
    const rest: Count = { messages: 0, bytes: 0 };
    for (const [, count] of sorted.slice(rowsMax)) {
      rest.messages += count.messages;
      rest.bytes += count.bytes;
    }
    const shown = sorted.slice(0, rowsMax);
    return [...shown, ...(rest.messages === 0 ? [] : [[`${others} ${others}`, rest] as const])].map(([pair, count]) => {
      const [from = '', to = ''] = pair.split(' ');
      return { from, to, messagesPerSecond: perSecond(count.messages), bytesPerSecond: perSecond(count.bytes) };
    });
  }
}

/** Returns `nodes/kubelet` for `node-17/kubelet`. */
function labelOf(path: string): string {
  return path.replace(/^node-\d+(?=\/|$)/, 'nodes');
}
