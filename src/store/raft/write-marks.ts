/**
 * Tracks which part of the log was given to the disk, and which part is durable, while several writes are in progress.
 *
 * Each write has a claim: the last index that it makes durable. When the log is truncated, writes in progress lose
 * their claim on the removed entries. If entries are appended there again, even the same ones, only the write with the
 * new entries makes them durable. This solves the ABA problem: an entry is written, overwritten by another leader, and
 * written again. The completion of the first write says nothing about the third.
 *
 *   write 1: [5 6 7]   truncate at 6   write 2: [6']   truncate at 6   write 3: [6 7]
 *   claims: 1 -> 5, 2 -> 5, 3 -> 7;   completion of 1 makes 5 stable, of 3 makes 7 stable.
 *
 * Invariants: stable <= handedOut. Claims ascend with the numbers. In etcd-io/raft, completions have (index, term) and
 * are ignored after a change of term; see README.md.
 */
import { assert } from '../../base/assert.ts';
import { maxIndex, minIndex } from './log-index.ts';
import type { LogIndex } from './message.ts';

interface Write {
  readonly number: number;
  lastIndex: LogIndex;
}

export class WriteMarks {
  /** All entries up to this index are durable on this replica. */
  stable: LogIndex;
  /** All entries up to this index were given to the host to write. */
  handedOut: LogIndex;
  #writes: Write[] = [];

  constructor(stable: LogIndex) {
    this.stable = stable;
    this.handedOut = stable;
  }

  /** Notes that write `number` extends the log to `lastIndex`. */
  begin(number: number, lastIndex: LogIndex): void {
    const latest = this.#writes.at(-1);
    assert(latest === undefined || latest.number < number, 'write numbers ascend', { latest: latest?.number, number });
    assert(lastIndex >= this.handedOut, 'a write goes forward', { lastIndex, handedOut: this.handedOut });
    this.#writes.push({ number, lastIndex });
    this.handedOut = lastIndex;
  }

  /** Notes that the log now ends after `lastKept`, or will be rewritten from there. */
  truncate(lastKept: LogIndex): void {
    this.stable = minIndex(this.stable, lastKept);
    this.handedOut = minIndex(this.handedOut, lastKept);
    for (const write of this.#writes) write.lastIndex = minIndex(write.lastIndex, lastKept);
  }

  /**
   * Replaces the log with a snapshot at `index` that is not written yet. The old log is equal to it only up to
   * `lastKept`.
   */
  restore(lastKept: LogIndex, index: LogIndex): void {
    assert(lastKept <= index, 'snapshot behind what is kept', { lastKept, index });
    this.truncate(lastKept);
    this.handedOut = index;
  }

  /** Notes that all writes up to `number` are durable. Returns whether more of the log is stable now. */
  complete(number: number): boolean {
    const before = this.stable;
    let done = 0;
    for (const write of this.#writes) {
      if (write.number > number) break;
      this.stable = maxIndex(this.stable, write.lastIndex);
      done += 1;
    }
    if (done > 0) this.#writes = this.#writes.slice(done);
    assert(this.stable <= this.handedOut, 'stable beyond what was handed out', {
      stable: this.stable,
      handedOut: this.handedOut,
    });
    return this.stable > before;
  }
}
