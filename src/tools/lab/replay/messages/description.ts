/** What a message is, in a few words. */
import type { Part } from '../run-message.ts';

export interface Description {
  /** Such as `put` or `append`. */
  readonly type: string;
  readonly parts: readonly Part[];
  /** The term of a message with which a leader leads. Absent for others. */
  readonly leadsTerm?: number;
}

export function described(type: string, parts: readonly Part[] = []): Description {
  return { type, parts };
}
