/** Checks the labels of drawings as Chromium has laid them out. */
import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { look } from './browser.ts';

/** Returns each label that leaves its drawing or covers another one. */
const misplacedLabels = `[...document.querySelectorAll('svg')].flatMap((svg) => {
  const frame = svg.getBoundingClientRect();
  const labels = [...svg.querySelectorAll('text')].map((text) => [text.textContent, text.getBoundingClientRect()]);
  const shared = (one, other, from, to) => Math.min(one[to], other[to]) - Math.max(one[from], other[from]);
  const covers = (one, other) => shared(one, other, 'left', 'right') > 1 && shared(one, other, 'top', 'bottom') > 3;
  const isInside = (box) => shared(box, frame, 'left', 'right') > box.width - 1 && shared(box, frame, 'top', 'bottom') > box.height - 3;
  return labels.flatMap(([text, box], index) => [
    ...(isInside(box) ? [] : [text + ' is cut off']),
    ...labels.slice(0, index).flatMap(([other, its]) => (covers(box, its) ? [text + ' covers ' + other] : [])),
  ]);
})`;

const widestDrawing = "Math.max(...[...document.querySelectorAll('svg')].map((svg) => svg.viewBox.baseVal.width))";

const scrollingTables =
  "[...document.querySelectorAll('.scroll')].filter((each) => each.scrollWidth > each.clientWidth).length";

/**
 * Checks that all drawings and tables are made for the width of a phone, and that their labels are legible at both
 * widths.
 */
export async function lookAtDrawings(page: Page, name: string): Promise<void> {
  expect(await page.evaluate(misplacedLabels)).toEqual([]);
  await page.setViewportSize({ width: 390, height: 844 });
  await expect.poll(() => page.evaluate(widestDrawing), { timeout: 10_000 }).toBeLessThan(390);
  expect(await page.evaluate(misplacedLabels)).toEqual([]);
  expect(await page.evaluate(scrollingTables)).toBe(0);
  await look(page, name);
}
