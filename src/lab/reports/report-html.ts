/** Turns the content of a report (`ReportPage`) into an HTML file, for the `toHtml` methods of the lab's reports. */
import { pageFile } from '../../platform/io/files/page-file.ts';
import type { ReportPage } from './core/report-page.ts';

/** Returns a self-contained HTML page. */
export function reportHtml(page: ReportPage): string {
  return pageFile('report', page.title, page);
}
