/** Makes the page of a report into HTML. */
import { pageFile } from '../../platform/io/files/page-file.ts';
import type { ReportPage } from './core/report-page.ts';

/** Returns a self-contained HTML page. */
export function reportHtml(page: ReportPage): string {
  return pageFile('report', page.title, page);
}
