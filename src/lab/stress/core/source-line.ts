/** A line of the user's code, as reports show it. */
import { shortened } from '../../reports/core/format.ts';

export interface SourceLine {
  /** Relative to the working directory. */
  readonly file: string;
  /** Starting at 1. */
  readonly line: number;
  readonly code: string;
}

const codeMax = 160;

/** Returns a place such as `seats.mjs:17`. */
export function locationOfLine(source: SourceLine | undefined): string | undefined {
  return source && `${source.file}:${source.line}`;
}

/** Returns the lines that follow an error in a report. */
export function excerptOf(source: SourceLine | undefined): readonly string[] {
  return source === undefined ? [] : [`  at ${locationOfLine(source)}`, `  > ${shortened(source.code, codeMax)}`];
}
