/**
 * Holds back notices, such as that of an actor's death, while a partition separates that actor from the one to be
 * notified. This is needed because a host learns of a thread's death directly, without any message that the partition
 * could drop.
 */
import type { FaultPlane } from './link-faults.ts';

interface Notice {
  readonly from: string;
  readonly to: string;
  readonly deliver: () => void;
}

export class WithheldNotices {
  readonly #faults: FaultPlane;
  readonly #notices = new Set<Notice>();

  constructor(faults: FaultPlane) {
    this.#faults = faults;
  }

  /** Calls `deliver` as soon as messages get from one path to the other. Returns a cancel function. */
  whenReachable(from: string, to: string, deliver: () => void): () => void {
    const notice = { from, to, deliver };
    if (this.#faults.isCut(from, to)) this.#notices.add(notice);
    else deliver();
    return () => this.#notices.delete(notice);
  }

  /** Delivers the notices whose links have healed, in order. */
  release(): void {
    for (const notice of this.#notices) {
      if (this.#faults.isCut(notice.from, notice.to)) continue;
      this.#notices.delete(notice);
      notice.deliver();
    }
  }
}
