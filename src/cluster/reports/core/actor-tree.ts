/**
 * The result of `cluster.actors()`: the tree of all actors of a cluster. It is plain data, because the CLI receives it
 * as JSON.
 */
import { parentOf } from '../../../runtime/actor/address.ts';

/** An actor with its children. */
export interface ActorInfo {
  readonly path: string;
  /** The name of the thread on which it runs. */
  readonly thread: string;
  /**
   * `killed`, `paused` and `slowed` are injected faults of the actor, an ancestor or its thread. `restarting`: it or
   * its thread has crashed, or its thread is starting. `unresponsive`: its thread is blocked. `stopped`: it has ended,
   * and supervision does not restart it.
   */
  readonly state: 'running' | 'slowed' | 'paused' | 'killed' | 'restarting' | 'unresponsive' | 'stopped';
  /** The number of incarnations before its latest one. A child starts over at 0 when its parent spawns it again. */
  readonly restarts: number;
  /** The number of inputs that wait for it. Null if its thread is paused or does not respond. */
  readonly mailbox: number | null;
  /** The number of dead letters that were addressed to its path. */
  readonly deadLetters: number;
  readonly children: readonly ActorInfo[];
}

export type ActorRow = Omit<ActorInfo, 'children'>;

/** Puts each actor below its nearest ancestor. Siblings are sorted by path, and numbers in paths by their value. */
export function treeOf(rows: Iterable<ActorRow>): ActorInfo[] {
  const keyed = Array.from(rows, (row) => ({
    row,
    key: row.path.replace(/\d+/g, (digits) => digits.padStart(20, '0')),
  }));
  keyed.sort((one, other) => (one.key < other.key ? -1 : Number(one.key > other.key)));
  const actors = new Map(keyed.map(({ row }) => [row.path, { ...row, children: [] as ActorInfo[] }]));
  const roots: ActorInfo[] = [];
  for (const actor of actors.values()) {
    let above = parentOf(actor.path);
    while (above !== undefined && !actors.has(above)) above = parentOf(above);
    (actors.get(above ?? '')?.children ?? roots).push(actor);
  }
  return roots;
}
