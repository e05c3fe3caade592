/**
 * The trace viewer. Method: clicks through the page of a real failure, and through that of 100,000 made-up messages.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, vi } from 'vitest';
import { type TraceRow, withViolation } from '../../../src/lab/replay/core/view/trace-view.ts';
import { tracePage } from '../../../src/lab/replay/trace-page.ts';
import { replay, stress } from '../../../src/lab.ts';
import { browserTest, look, openHtml } from './browser.ts';

vi.setConfig({ testTimeout: 180_000 });

const hostile = '</script><img src=x onerror=alert(1)>';
const eventually = <Value>(read: () => Promise<Value>) => expect.poll(read, { timeout: 30_000 });

function partsOf(page: Page) {
  const details = page.getByRole('region', { name: 'Details' });
  return {
    details,
    entries: page.locator('.entry'),
    selected: page.locator('.entry[aria-current=true]'),
    heading: () => details.getByRole('heading', { level: 2 }).innerText(),
    status: () => page.getByRole('region', { name: 'Messages' }).getByRole('status').innerText(),
    query: page.getByLabel('Key, object or text'),
    time: page.getByRole('slider', { name: 'Time', exact: true }),
  };
}

async function pageOfFailure(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'trace-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const failureFile = join(folder, 'failure.json');
  await stress({ module: 'test/external/browser/orders.mjs', simulated: { seed: 1 }, failureFile });
  using run = await replay(failureFile);
  return run.toHtml();
}

browserTest('the viewer opens on the causes of a failure, and navigates to messages, objects and times', async () => {
  const page = await openHtml(await pageOfFailure());
  const { details, entries, selected, heading, status, query, time } = partsOf(page);
  const source = page.getByRole('region', { name: 'Source of the violation' });
  expect(await source.locator('[aria-current]').innerText()).toMatch(/^14\s+if \(data.count !== '1'\) throw/);
  expect(await source.innerText()).toContain('await add();');
  expect(await page.locator('.problem').innerText()).toContain(`has 2 of ${hostile}`);
  expect(await page.locator('.entry:not(.cause)').count()).toBe(0);
  expect(await entries.last().innerText()).toContain('"it throws no error" of the workload "restock" was violated');
  const changes = () => details.locator('.removed code, .added code').allInnerTexts();
  expect((await changes()).filter((line) => line.startsWith('count'))).toEqual(['count: "1"', 'count: "2"']);
  await look(page, 'trace');

  const opening = await heading();
  await details.getByRole('navigation', { name: 'In response to' }).getByRole('button').click();
  await eventually(() => selected.innerText()).toContain('update configmaps/default/stock-of');
  expect(await details.locator('.source-line[aria-current]').innerText()).toContain('cluster.api.update');
  expect(await details.getByRole('navigation', { name: 'Caused by' }).count()).toBe(0);
  await page.locator('.entries .gap').nth(1).press('Enter');
  await eventually(() => page.locator('.entry:not(.cause):focus').count()).toBe(1);
  const expanded = Number((await heading()).split(' ')[1]);
  await page.keyboard.press('ArrowDown');
  await eventually(heading).toBe(`Message ${expanded + 1}`);

  await query.fill(`note/${hostile}`);
  await eventually(status).toMatch(/^\d+ of [\d,]+ messages$/);
  await entries.filter({ hasText: /client-0 → .*put note/ }).click();
  await eventually(changes).toEqual([hostile]);
  await page.getByLabel('Actor').selectOption('client-0');
  await eventually(status).toMatch(/^2 of /);
  await look(page, 'trace-filtered');
  expect(await page.locator('img').count()).toBe(0);

  await page.getByRole('button', { name: 'Causes' }).click();
  await eventually(heading).toBe(opening);
  const player = page.getByRole('region', { name: 'The cluster' }).getByRole('slider');
  await time.press('End');
  await eventually(async () => Number(await player.inputValue())).toBeGreaterThan(400);
  const last = await heading();
  await player.press('Home');
  await eventually(heading).not.toBe(last);
  expect(Number(await time.inputValue())).toBeLessThan(1_000);
});

browserTest('a list of 100,000 messages renders lazily and scrolls to each one', async () => {
  const messages = Array.from({ length: 100_000 }, (_, index): TraceRow => {
    const name = `seat/${index % 1_000}`;
    const route = { from: `master-${index % 7}/store`, to: 'client-0' };
    const cause = index % 20_000 === 7 && { isCause: true as const, remarks: ['A remark. '.repeat(40)] };
    return { type: 'message', number: index + 1, atMs: index, ...route, text: `put ${name}`, names: [name], ...cause };
  });
  const rows = withViolation(messages, hostile, null);
  const page = await openHtml(tracePage({ title: hostile, problem: '', notes: [], rows, histories: [] }));
  const { entries, selected, heading, status, query, time } = partsOf(page);
  await eventually(heading).toBe('Message 80008');
  expect(await page.getByRole('heading', { level: 1 }).innerText()).toBe(hostile);
  await page.getByRole('button', { name: 'All', exact: true }).click();
  await eventually(() => entries.count()).toBeGreaterThan(50);
  expect(await entries.count()).toBeLessThan(120);

  const numberInTheMiddle = () =>
    page.locator('.entries').evaluate((list) => {
      const { left, top, height } = list.getBoundingClientRect();
      const entry = list.ownerDocument.elementFromPoint(left + 20, top + height / 2)?.closest('.entry');
      return Math.round(Number(entry?.querySelector('.number')?.textContent) / 100) * 100;
    });
  await page.locator('.entries').evaluate((list) => list.scrollTo(0, list.scrollHeight / 2));
  await eventually(numberInTheMiddle).toBe(50_000);
  await time.fill('250');
  await eventually(heading).toBe('Message 25000');
  await eventually(numberInTheMiddle).toBe(25_000);
  const flag = await page.locator('.scrubber strong').boundingBox();
  const axis = await time.boundingBox();
  expect(flag.x + flag.width / 4).toBeCloseTo(axis.x + axis.width / 4, 0);
  await selected.press('Home');
  await eventually(heading).toBe('Message 1');

  await query.fill('seat/10');
  await eventually(status).toBe('100 of 100,000 messages');
  await query.fill('SEAT/10');
  await eventually(status).toBe('1,100 of 100,000 messages');
  await query.fill('no such key');
  await eventually(status).toBe('0 of 100,000 messages');
  await query.fill('');
  await eventually(heading).toBe('Message 1');
  await page.getByLabel('Actor').selectOption('master-6');
  await eventually(status).toBe('14,285 of 100,000 messages');
  await look(page, 'trace-large');
});
