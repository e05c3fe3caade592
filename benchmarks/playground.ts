/**
 * The playground in Chromium: its size, the time until three masters are ready, and the speed of simulated time while
 * the leader is killed. `taskset -c 0 npm run bench -- playground` gives the browser one CPU.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium, type Page } from 'playwright-core';
import { findPackaged } from '../test/installed.ts';
import { type Figure, median } from './statistics.ts';

const rounds = 5;
const windowOpensMs = 3_000;
const watchedMs = 10_000;
const untilReady = `new Promise(function look(resolve) {
  if (document.querySelectorAll('.master').length >= 3) resolve(performance.now());
  else setTimeout(look, 10, resolve);
})`;
const clocks = `[performance.now(), 1000 * parseFloat(document.querySelector('[role=timer]').textContent)]`;

export async function benchPlayground(): Promise<Figure[]> {
  const executablePath = findPackaged('chromium');
  if (executablePath === null) throw new Error('this benchmark needs chromium');
  const folder = mkdtempSync(join(tmpdir(), 'threemaster-playground-'));
  const file = join(folder, 'playground.html');
  execFileSync(process.execPath, ['dist/command.js', 'playground', file]);
  const browser = await chromium.launch({ executablePath, args: ['--disable-gpu'] });
  const onPage = async (address: string, measure: (page: Page) => Promise<number>): Promise<number> => {
    const page = await browser.newPage();
    // A new window keeps the browser busy for a moment.
    await page.waitForTimeout(windowOpensMs);
    await page.goto(`${pathToFileURL(file).href}#${address}`);
    return measure(page).finally(() => page.close());
  };
  try {
    const readyMs: number[] = [];
    while (readyMs.length < rounds) readyMs.push(await onPage('seed=1', (page) => page.evaluate<number>(untilReady)));
    const figures: Figure[] = [
      { name: 'the file', value: statSync(file).size / 1e6, unit: 'MB' },
      { name: '3 masters are ready', value: median(readyMs), unit: 'ms', note: readyMs.map(Math.round).join(', ') },
    ];
    for (const [address, speed] of [
      ['', 1],
      ['', 100],
      ['masters=7&nodes=50', 1],
    ] as const) {
      const value = await onPage(address, (page) => reachedSpeed(page, speed));
      figures.push({ name: `${address || 'the first scenario'} at ${speed} ×`, value, unit: 'of real time' });
    }
    return figures;
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true });
  }
}

async function reachedSpeed(page: Page, speed: number): Promise<number> {
  await page.getByRole('button', { name: 'Kill the leader' }).click();
  await page.getByLabel('Speed').selectOption(String(speed));
  const [realFromMs, fromMs] = await page.evaluate<[number, number]>(clocks);
  await page.waitForTimeout(watchedMs);
  const [realToMs, toMs] = await page.evaluate<[number, number]>(clocks);
  return (toMs - fromMs) / (realToMs - realFromMs);
}
