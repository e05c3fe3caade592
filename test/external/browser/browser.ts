/** Opens pages in Chromium. A test fails if its page logs an error, or asks for anything from another address. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium, type Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { findPackaged } from '../../support/installed.ts';

const program = findPackaged('chromium');
export const screens = { laptop: { width: 1280, height: 768 }, phone: { width: 390, height: 844 } };

/** The time limit allows for a browser and a cluster on two busy CPUs. */
export function browserTest(title: string, body: () => Promise<void>): void {
  test.skipIf(program === null)(title, { timeout: 300_000 }, body);
}

/** Errors that match `expected` are allowed. */
export async function openUrl(url: string, { expected }: { expected?: RegExp } = {}): Promise<Page> {
  const browser = await chromium.launch({
    executablePath: program ?? '',
    args: ['--disable-gpu', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
  });
  const context = await browser.newContext({ viewport: screens.laptop, ignoreHTTPSErrors: true });
  const page = await context.newPage();
  const problems: string[] = [];
  const own = [url.startsWith('file:') ? url.replace(/#.*/, '') : `${new URL(url).origin}/`, 'blob:', 'data:'];
  page.on('console', (message) => /error|warning/.test(message.type()) && problems.push(message.text()));
  page.on('pageerror', (error) => problems.push(error.stack ?? error.message));
  page.on('request', (request) => own.some((start) => request.url().startsWith(start)) || problems.push(request.url()));
  onTestFinished(async () => {
    await browser.close();
    expect(problems.filter((problem) => !expected?.test(problem))).toEqual([]);
  });
  await page.goto(url);
  return page;
}

/** Writes the text to a file, and opens that. */
export async function openHtml(html: string): Promise<Page> {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-page-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await writeFile(join(folder, 'page.html'), html);
  return openUrl(pathToFileURL(join(folder, 'page.html')).href);
}

/**
 * Checks that the page fits the width of a phone and of a laptop. With `SCREENSHOTS=FOLDER`, it saves a picture of
 * each, in light and dark.
 */
export async function look(page: Page, name: string): Promise<void> {
  const folder = process.env['SCREENSHOTS'];
  for (const screen of ['phone', 'laptop'] as const) {
    await page.setViewportSize(screens[screen]);
    const overflow = () => page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth');
    // Charts follow the width a frame later.
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    for (const colorScheme of folder === undefined ? [] : (['dark', 'light'] as const)) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({ path: join(folder ?? '', `${name}-${screen}-${colorScheme}.png`), fullPage: true });
    }
    await expect.poll(overflow, { message: `pixels beside the screen of a ${screen}`, timeout: 10_000 }).toBe(0);
  }
}
