/** What the page of a report shows, as plain data. src/pages/report draws it. */
import type { Table } from './format.ts';
import type { Recording } from './picture/recording.ts';

export interface ReportPage {
  /** For an experiment, its question. */
  readonly title: string;
  /** The answer, in one sentence. */
  readonly result?: string;
  /** What the reader must know before relying on the result. */
  readonly warnings?: readonly string[];
  /** The conditions of the experiment, such as its setups and faults. */
  readonly conditions?: readonly Condition[];
  readonly sections: readonly ReportSection[];
}

export interface Condition {
  readonly title: string;
  readonly items: readonly { readonly name?: string; readonly text: string }[];
}

export interface ReportSection {
  readonly title: string;
  readonly blocks: readonly Block[];
}

export type Block =
  | { readonly type: 'sentence' | 'note' | 'output'; readonly text: string }
  | { readonly type: 'table'; readonly label: string; readonly table: Table }
  | { readonly type: 'runs'; readonly runs: readonly NamedRecording[] };

export interface NamedRecording {
  readonly name: string;
  readonly recording: Recording;
}

/** Returns a section with the picture of a single run. */
export function runSection(recording: Recording): ReportSection {
  return { title: 'Timeline', blocks: [{ type: 'runs', runs: [{ name: 'run', recording }] }] };
}
