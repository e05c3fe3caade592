/** What all reports of the lab have in common. */

/**
 * The result of `stress`, `fuzz`, `replay`, `exploreCrashes`, `measureFailover`, `compare` or `score`. Every report has
 * `text`. The other formats exist only where the report's own type declares them.
 */
export interface LabReport {
  /** The report as the CLI prints it. */
  readonly text: string;
  /** Returns a self-contained HTML page. */
  toHtml?(): string;
  /** Returns the measurements as CSV with a header line. */
  toCsv?(): string;
  /** Returns the value that `JSON.stringify` serializes. */
  toJSON?(): object;
}

/** A report that is plain data, so that it can cross threads. It has no other format than text. */
export type TextReport = Pick<LabReport, 'text'>;
