/** Reads what the page of a report shows, without a browser. */
import type { Block, ReportPage } from '../../src/lab/reports/core/report-page.ts';

export function pageOf(report: { toHtml(): string }): ReportPage {
  return JSON.parse(/<script id="data"[^>]*>(.*?)<\/script>/s.exec(report.toHtml())?.[1] ?? '');
}

export function blocksOf<Type extends Block['type']>(page: ReportPage, type: Type): (Block & { type: Type })[] {
  return page.sections.flatMap(({ blocks }) =>
    blocks.filter((block): block is Block & { type: Type } => block.type === type),
  );
}
