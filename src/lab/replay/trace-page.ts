/**
 * Writes the trace viewer, a self-contained HTML page with all messages of a run and excerpts of the source lines that
 * sent them.
 */

import { readFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { gzipSync } from 'node:zlib';
import { pageFile, sparePagePath } from '../../platform/io/files/page-file.ts';
import { writeOrKeep } from '../common/write-or-keep.ts';
import { errorText, shortened } from '../reports/core/format.ts';
import type { SourceExcerpt, TracePage, TraceView } from './core/view/trace-view.ts';

const linesAround = 4;
const columnsMax = 200;

/** Returns the text of the file. Its data are compressed, because messages repeat each other. */
export function tracePage(view: TraceView): string {
  const places = new Set([view.line, ...view.rows.map(({ line }) => line)]);
  const page: TracePage = {
    ...view,
    excerpts: [...places].flatMap((location) => (location ? excerptAt(location) : [])),
  };
  return pageFile('trace', view.title, gzipSync(JSON.stringify(page)).toString('base64'));
}

/**
 * Writes the page with the name of `file` and the extension `.html`. Returns the line of a report with its path, or
 * with the reason why there is no page: that must not hide the failure which is being reported.
 */
export function saveTracePage(file: string, view: () => TraceView): string {
  const { dir, name, base, ext } = parse(file);
  const wanted = sparePagePath(join(dir, `${ext === '.json' ? name : base}.html`));
  try {
    return `Open the trace in a browser: ${writeOrKeep(wanted, () => tracePage(view()))}`;
  } catch (problem) {
    return `The trace could not be saved: ${errorText(problem)}`;
  }
}

/** Returns nothing for a file that can no longer be read. */
function excerptAt(place: string): readonly SourceExcerpt[] {
  const colon = place.lastIndexOf(':');
  const line = Number(place.slice(colon + 1));
  const firstLine = Math.max(1, line - linesAround);
  try {
    const all = readFileSync(place.slice(0, colon), 'utf8').trimEnd().split(/\r?\n/);
    const lines = all.slice(firstLine - 1, line + linesAround).map((text) => shortened(text, columnsMax));
    return [{ place, line, firstLine, lines }];
  } catch {
    return [];
  }
}
