/** The pages of `compare`, `sweep` and failovers, from real experiments. */
import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { compare, type OwnWorkload, sweep } from '../../../src/lab.ts';
import { browserTest, openHtml } from './browser.ts';
import { lookAtDrawings } from './drawings.ts';

const hostile = '</script><img src=x onerror=alert(1)>';
const long =
  'Seven masters in two regions, as the platform team proposed for WWW_PRODUCTION_EUROPE_WEST_WITHOUT_ANY_SPACE';
const bare = { controllers: [], scheduler: false } as const;
/** With a function, the runs stay on this thread. */
const workload: OwnWorkload = ({ cluster, client }) => cluster.store.put(`lab/${client}`, 'x');

const textOf = (page: Page, name: string) => page.getByRole('region', { name, exact: true }).textContent();

browserTest('a comparison begins with its question and answer, and marks the failed operations', async () => {
  const report = await compare(
    { [hostile]: { ...bare, sites: ['eu'] }, [long]: { ...bare, masters: 7, sites: [hostile, hostile, 'eu'] } },
    {
      regions: { roundTripMs: { eu: { [hostile]: 40 } } },
      faults: { steps: [{ at: '500ms', kill: 'site eu', for: '1.5s' }] },
      clients: { eu: 1, [hostile]: 1 },
      workload,
      timeoutMs: 300,
      seconds: 3,
      seeds: 2,
    },
  );
  const page = await openHtml(report.toHtml());
  expect(await page.getByRole('heading', { level: 1 }).textContent()).toBe(
    'Which design copes best with “kill site eu”?',
  );
  expect(await textOf(page, 'Result')).toContain(`“${long}” has the lowest downtime`);
  expect(await textOf(page, 'Result')).toContain('2 runs are too few to rule out noise');
  expect(await textOf(page, 'Designs')).toContain(`${hostile}: 3 masters in eu`);
  expect(await textOf(page, 'Faults')).toContain('kill site eu: at 500ms, for 1.5s');
  const failures = page.getByRole('img', { name: `${hostile}: failures over time` });
  await failures.getByText('time since the load began (s)').waitFor();
  expect(await failures.textContent()).toMatch(/\d+ failed operations in 2 runs.*unavailable for/);
  expect(await textOf(page, 'Latency over time')).toContain('fault: killfailed operations');

  const ring = page.getByRole('img', { name: /chosen moment/ });
  expect(await ring.textContent()).not.toContain('master-6');
  await page.getByRole('button', { name: long }).press('Enter');
  await page
    .getByRole('img', { name: /roles of masters/ })
    .getByText('master-6', { exact: true })
    .waitFor();
  expect(await ring.textContent()).toContain(`in ${hostile}`);
  expect(await page.locator('img').count()).toBe(0);
  await lookAtDrawings(page, 'compare');
});

browserTest('a sweep names its settings, and its labels stay beside the marks', async () => {
  const report = await sweep(
    bare,
    { electionTimeoutMs: [200, 1_000], checkQuorum: [true, false] },
    {
      faults: { steps: [{ at: '300ms', pause: 'leader', for: '2s' }] },
      workload,
      clients: { here: 1 },
      timeoutMs: 200,
      seconds: 3,
      seeds: 1,
    },
  );
  const page = await openHtml(report.toHtml());
  expect(await page.title()).toBe('Which setting of electionTimeoutMs and checkQuorum copes best with “pause leader”?');
  const downtime = page.getByRole('img', { name: /^Downtime: / });
  await downtime.getByText(/seconds$/).waitFor();
  expect(await page.getByRole('region', { name: 'Availability' }).getByRole('row').count()).toBe(5);
  await lookAtDrawings(page, 'sweep');
});

browserTest('a page of failovers has a section for each fault, with the first round of each setup', async () => {
  const setup = (name: string, masters: number) => ({ name, cluster: { masters, nodes: 1, simulated: { seed: 1 } } });
  const report = await compare(setup(hostile, 3), setup(long, 7), { faults: ['kill', 'pause'], rounds: 1 });
  const page = await openHtml(report.toHtml());
  expect(await page.title()).toBe('How soon do writes succeed again when the leading master is killed or paused?');
  expect(await textOf(page, 'Result')).toMatch(/write downtime after a kill.*noise/);
  expect(await textOf(page, 'Setups')).toContain(`${hostile}: 3 masters`);
  const paused = page.getByRole('region', { name: 'The leading master is paused' });
  await paused.getByRole('button', { name: long }).click();
  await paused
    .getByRole('img', { name: /roles of masters/ })
    .getByText('master-6', { exact: true })
    .first()
    .waitFor();
  expect(await page.locator('img').count()).toBe(0);
  await lookAtDrawings(page, 'failover');
});
