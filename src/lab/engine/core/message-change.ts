/**
 * Faults that affect a single message of a simulated run, which `replay` uses to ask "what if this message had been
 * lost or late?". The simulator numbers messages in the order in which they are sent, and a change names its message by
 * that number.
 */

export type MessageChange =
  /** The message does not arrive. */
  | { readonly lose: number }
  /** The message arrives later. Later messages between the same two actors wait for it. */
  | { readonly late: number; readonly byMs: number }
  /** The message arrives without delay, before others that are on their way to its receiver. */
  | { readonly first: number };

/** Returns the number of the message that a change concerns. */
export function messageOf(change: MessageChange): number {
  if ('lose' in change) return change.lose;
  return 'late' in change ? change.late : change.first;
}

/** Completes the sentence "It passes if ...". */
export function changesText(changes: readonly MessageChange[]): string {
  const lost = changes.flatMap((change) => ('lose' in change ? [change.lose] : []));
  if (lost.length < 2 || lost.length < changes.length) return changes.map(changeText).join(' and ');
  return `messages ${lost.slice(0, -1).join(', ')} and ${lost.at(-1)} are lost`;
}

function changeText(change: MessageChange): string {
  if ('lose' in change) return `message ${change.lose} is lost`;
  if ('late' in change) return `message ${change.late} arrives ${change.byMs} ms later`;
  return `message ${change.first} arrives without delay`;
}
