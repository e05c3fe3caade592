/** The page of a search, from made-up reports and from a real one. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { fuzzPage } from '../../../src/lab/fuzz/core/fuzz-page.ts';
import { reportHtml } from '../../../src/lab/reports/report-html.ts';
import { fuzz } from '../../../src/lab.ts';
import { reportWith, singleFaultsAt } from '../../support/fuzz-reports.ts';
import { browserTest, openHtml } from './browser.ts';
import { lookAtDrawings } from './drawings.ts';

const hostile = 'any pod sends GET /</script><img src=x onerror=alert(1)>';
const long = 'any pod sends POST /'.padEnd(100, 'WITHOUT_ANY_SPACE_');

for (const count of [10, 100])
  browserTest(`the grid of ${count} places has a mark for each single fault, and fits the screen`, async () => {
    const others = Array.from({ length: count - 2 }, (_, index) => `any pod sends SQL INSERT INTO table_${index}`);
    const singleFaults = singleFaultsAt([hostile, long, ...others]);
    const untried = singleFaults.filter(({ runs }) => runs === 0).length;
    const page = await openHtml(reportHtml(fuzzPage(reportWith({ singleFaults, runsLeft: untried }), 60)));
    expect(await page.getByRole('region', { name: 'Result' }).textContent()).toContain(
      `Tried ${singleFaults.length - untried} of ${singleFaults.length} single faults at ${count} places.`,
    );
    const grid = page.getByRole('region', { name: 'Faults by place' });
    expect(await grid.getByRole('row').count()).toBe(count + (await grid.count()));
    expect(await grid.getByRole('img').count()).toBe(singleFaults.length);
    expect(await grid.getByRole('img', { name: 'never tried' }).count()).toBe(untried);
    const column = (await grid.first().getByRole('columnheader').allTextContents()).indexOf('hold');
    const cell = grid.getByRole('row').filter({ hasText: hostile }).getByRole('cell').nth(column);
    expect(await cell.getByRole('img').getAttribute('aria-label')).toBe('brief: never tried');
    expect(await page.locator('img').count()).toBe(0);
    await lookAtDrawings(page, `grid-${count}`);
    await grid.getByRole('row').last().scrollIntoViewIfNeeded();
    expect((await grid.last().getByRole('columnheader').first().boundingBox())?.y).toBeGreaterThanOrEqual(0);
  });

browserTest('the faults of requests, pods and nodes fit the screen together', async () => {
  const singleFaults = ['request', 'pod', 'node'].flatMap((place) =>
    Array.from({ length: 7 }, (_, index) => ({
      place,
      fault: `${place} ${index}`,
      duration: 'beyond 30s',
      runs: 0,
      failures: 0,
    })),
  );
  const page = await openHtml(reportHtml(fuzzPage(reportWith({ singleFaults }), 60)));
  expect(await page.getByRole('img').count()).toBe(singleFaults.length);
  await lookAtDrawings(page, 'grids');
});

browserTest('a fault that broke the test has a mark of its own, and the headline names it with the error', async () => {
  const singleFaults = [
    { place: 'node-0', fault: 'kill the node', duration: 'brief', runs: 3, failures: 2 },
    { place: 'node-0', fault: 'drain', duration: '', runs: 1, failures: 0 },
  ];
  const placed = { steps: [{ at: '1s', kill: 'node-0', for: '20ms' }] };
  const failure = { claim: 'a: b', runs: 2, firstRun: 4, placed, error: 'order-3 is lost', story: [], file: 'a.json' };
  const page = await openHtml(reportHtml(fuzzPage(reportWith({ singleFaults }, [failure]), 60)));
  expect(await page.getByRole('region', { name: 'Result' }).textContent()).toMatch(/order-3 is lost.*kill node-0/);
  const marks = await page.getByRole('region', { name: 'Faults by place' }).getByRole('img').all();
  expect(await Promise.all(marks.map((mark) => mark.getAttribute('aria-label')))).toEqual([
    'brief: broke the test in 2 of 3 runs',
    'tried in 1 run',
  ]);
  await lookAtDrawings(page, 'grid-failing');
});

/** The service counts in a file in the memory of its node. */
const counter = `import { appendFileSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
createServer((_, response) => {
  appendFileSync('/data/count', '.');
  response.end(String(statSync('/data/count').size));
}).listen(80);`;

const counterTest = (image: string) => `const seen = new Set();
async function count() {
  const number = await (await fetch('http://counter/', { method: 'POST' })).text();
  if (seen.has(number)) throw new Error('a number came twice');
  seen.add(number);
}
const metadata = { name: 'counter', labels: { app: 'counter' } };
const containers = [{ name: 'main', image: 'counter', volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
export default {
  runtime: 'worker',
  nodes: 1,
  images: { counter: ${JSON.stringify(image)} },
  async setup(cluster) {
    await cluster.apply([
      { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: metadata.labels, ports: [{ port: 80 }] } },
      { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers, volumes: [{ name: 'data', emptyDir: { medium: 'Memory' } }] } },
    ]);
    await cluster.waitFor('pod/counter', 'Ready');
  },
  workloads: [{ run: count, rate: 5 }],
  seconds: 2,
};`;

browserTest('the grid, the plan and the trace of a real failure agree on the fault and its time', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-grid-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const [image, module, reportFile] = ['counter.mjs', 'test.mjs', 'report.html'].map((name) => join(folder, name));
  await writeFile(image, counter);
  await writeFile(module, counterTest(image));
  // Any kill of the node breaks the test, so a routine fault finds it. Such a fault has a time, and not a trigger.
  await fuzz(module, { runs: 100, failuresMax: 1, threads: 1, folder, reportFile });
  const page = await openHtml(await readFile(reportFile, 'utf8'));
  const textOf = (name: string) => page.getByRole('region', { name, exact: true }).textContent();
  expect(await textOf('Result')).toMatch(/^Violated.*a number came twice.*kill node-0/);
  const failing = page.locator('[data-column]', { has: page.getByRole('img', { name: 'broke the test' }) });
  expect(await failing.getAttribute('data-column')).toMatch(/kill .*node/);
  expect(await textOf('Report')).toMatch(/its first fault is at (\d+\.\d+ s).*\1 +node-0 +killed/s);
  await lookAtDrawings(page, 'grid-real');
});
