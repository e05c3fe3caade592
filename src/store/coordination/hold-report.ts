/** What an actor reports when it begins or ceases to hold a lock or leadership. The picture of a run shows these. */

/** The report is sent as the fields of a log entry with this message, which is not written to any log. */
export const holdMessage = 'a lock or leadership has changed hands';

export type HoldReport = {
  /** The title of its contest, such as `lock "printer"`. */
  readonly title: string;
  readonly isHeld: boolean;
};
