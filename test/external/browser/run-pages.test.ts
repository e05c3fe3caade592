/** The pages of a timeline and of a stress test, and with them the picture of a run. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { type OwnWorkload, stress, Timeline } from '../../../src/lab.ts';
import { browserTest, openHtml } from './browser.ts';
import { lookAtDrawings } from './drawings.ts';

const hostile = '</script><img src=x onerror=alert(1)>';

browserTest('a timeline of seven masters can be scrubbed by keyboard, played and saved', async () => {
  await using cluster = await Cluster.start({ masters: 7, nodes: 1, simulated: { seed: 1 } });
  const timeline = new Timeline(cluster);
  const web = await readFile('examples/web.yaml', 'utf8');
  await cluster.apply(web.replace('name: web', 'name: a-deployment-with-a-name-that-is-much-longer-than-any-label'));
  await cluster.store.put(hostile, '');
  const steps = [
    { at: '500ms', isolate: 'leader', for: '2s' },
    { at: '1s', kill: 'master-5', for: '1s' },
    { at: '1.2s', delay: 'master-3', by: '20ms', for: '1.5s' },
  ];
  await cluster.faults.run({ steps });
  await cluster.stop();
  const page = await openHtml(timeline.toHtml());
  const lanes = page.getByRole('img', { name: /over time/ });
  const ring = page.getByRole('img', { name: /chosen moment/ });
  expect(await lanes.textContent()).toContain(`put ${hostile} at master-`);
  expect(await page.locator('img').count()).toBe(0);
  expect(await ring.locator('.cut').count()).toBe(6);
  expect(await ring.textContent()).toContain('cut link');
  await lookAtDrawings(page, 'timeline');

  await page.getByRole('slider').press('Home');
  await ring.getByText('At 0.000 s').waitFor();
  expect(await ring.locator('.cut').count()).toBe(0);
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Save as SVG').press('Enter')]);
  expect(await readFile(await download.path(), 'utf8')).toBe(timeline.toSvg(0));

  await page.getByLabel('Speed').selectOption('10');
  await page.getByRole('button', { name: 'Play' }).press('Enter');
  const isAtEnd = `(({ value, max }) => max - value <= 1)(document.querySelector('input'))`;
  await expect.poll(() => page.evaluate(isAtEnd), { timeout: 20_000 }).toBe(true);
  await page.getByRole('button', { name: 'Play' }).waitFor();
});

browserTest('the page of a stress test shows its verdict and escapes user text', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-stress-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const reportFile = join(folder, 'run.html');
  const run: OwnWorkload = ({ cluster }) =>
    cluster.store.put('lamp', 'on', { replica: 'master-0/store', timeoutMs: 200 });
  const faults = { steps: [{ at: '500ms', partition: ['master-0', ['master-1', 'master-2']], for: '1s' }] };
  const cluster = { masters: 3, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 } };
  await stress({ ...cluster, workloads: [{ name: hostile, run, rate: 20 }], faults, seconds: 2, reportFile });
  const page = await openHtml(await readFile(reportFile, 'utf8'));
  expect(await page.getByRole('heading', { level: 1 }).textContent()).toBe('Stress test: ok');
  expect(await page.getByLabel('Result').textContent()).toMatch(/^OK after 2\.\d s, seed \d+$/);
  const checks = page.getByRole('region', { name: 'Checks' }).getByRole('listitem');
  expect(await checks.allTextContents()).toContain(`holds${hostile}it throws no error`);
  expect(await page.getByLabel('Operations by workload').textContent()).toContain(hostile);
  expect(await page.locator('img').count()).toBe(0);
  expect(await page.getByRole('img', { name: /over time/ }).textContent()).toMatch(/succeeded.*indeterminate/);
  await lookAtDrawings(page, 'stress');
});
