/** Clicks through the file that `threemaster playground` writes. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type { Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runExported } from '../../clusters/simulated/playground/run-exported.ts';
import { withSecondRuns } from '../../support/second-runs.ts';
import { browserTest, look, openUrl, screens } from './browser.ts';

let folder: string;
let file: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'threemaster-playground-'));
  const { stdout } = await promisify(execFile)(process.execPath, [resolve('dist/command.js'), 'playground'], {
    cwd: folder,
  });
  file = stdout.trim();
});

afterAll(() => rm(folder, { recursive: true, force: true }));

const open = (address = '') => openUrl(`${pathToFileURL(file).href}${address}`);
const click = (within: Page | Locator, name: string) => within.getByRole('button', { name, exact: true }).click();
const textOf = (place: Locator) =>
  expect.poll(async () => (await place.allTextContents()).join('\n'), { timeout: 60_000 });
const guideOf = (page: Page) => page.getByRole('region', { name: 'Guide' });
const card = (page: Page, name: string): Locator => page.getByRole('listitem', { name, exact: true });

/** Checks that the guide and all replicas with their logs are visible without scrolling. */
async function expectRaftOnScreen(page: Page): Promise<void> {
  const bottom = await page.evaluate("document.querySelector('.logs').getBoundingClientRect().bottom + scrollY");
  expect(bottom).toBeLessThanOrEqual(page.viewportSize().height);
}

/** Checks that the link and the exported test of the run have its trace hash. Resolves with the page of the link. */
async function repeat(page: Page, name: string): Promise<Page> {
  await click(page, 'Share');
  const link = await page.getByLabel('Link').inputValue();
  const hash = await page.getByRole('dialog').locator('code').textContent();
  await look(page, `${name}-share`);
  const [download] = await Promise.all([page.waitForEvent('download'), click(page, 'Export as a Vitest test')]);
  const exported = await readFile(await download.path(), 'utf8');
  expect([link, exported]).toEqual([expect.stringContaining(hash), expect.stringContaining(`toBe('${hash}')`)]);
  const other = await openUrl(link);
  await runExported(exported);
  await textOf(guideOf(other)).toContain('it has reached the same trace hash');
  return other;
}

test('the file has at most 4 MB', async () => {
  expect(file).toMatch(/threemaster-playground\.html$/);
  expect((await stat(file)).size).toBeLessThanOrEqual(4_000_000);
});

const repeated = withSecondRuns(['unfenced-lock', 'failover', 'split-brain', 'lost-majority', 'rolling-upgrade']);

for (const [name, title, steps, conclusion] of [
  ['failover', 'Leader failover', 4, 'has fetched the missing entries'],
  ['split-brain', 'Split brain', 4, 'The stored color is blue'],
  ['lost-majority', 'A lost majority', 5, '9 pods became ready'],
  ['unfenced-lock', 'A lock without a fence', 6, `Ann's fenced write failed, and the store says "Bob"`],
  ['rolling-upgrade', 'A rolling upgrade', 4, 'Requests that failed: 0'],
] as const) {
  browserTest(`the scenario "${title}" is followed by keyboard`, async () => {
    const page = await open(name === 'failover' ? '' : `#scenario=${name}`);
    await page.getByLabel('Speed').selectOption('10');
    await guideOf(page).getByRole('button').focus();
    for (let step = 1; step < steps; step += 1) {
      await textOf(guideOf(page)).toMatch(new RegExp(`^${title} ${step} of ${steps}(?!Waiting)`));
      await expectRaftOnScreen(page);
      expect(await page.locator('header').first().textContent()).not.toContain('threemaster recover');
      if (name === 'split-brain' && step === 2)
        await textOf(page.locator('.master')).toMatch(/store leader[^]*store leader/);
      await page.keyboard.press('Enter');
    }
    await textOf(guideOf(page)).toContain(conclusion);
    await textOf(page.locator(':focus')).toContain('Next scenario');
    await click(page, 'Pause time');
    await look(page, name);
    if (repeated.includes(name)) await textOf(guideOf(await repeat(page, 'scenario'))).toContain(conclusion);
  });
}

browserTest('a user steps through an election on a phone, and the guide follows', async () => {
  const page = await open();
  await page.setViewportSize(screens.phone);
  await textOf(guideOf(page)).toContain('Kill master-');
  await expectRaftOnScreen(page);
  await click(page, 'Pause time');
  await click(page, 'Kill the leader');
  const stepped = page.getByLabel('Messages of the last step');
  for (let shown = ''; !shown.includes('RequestVote'); shown = await stepped.textContent()) {
    await click(page, 'Next message');
    await textOf(stepped).not.toBe(shown);
  }
  await stepped
    .getByText(/RequestVote, term \d/)
    .first()
    .click();
  expect(await stepped.innerText()).toMatch(/lastIndex \d+\s+lastTerm \d/);
  await textOf(page.locator('.replica')).toMatch(/candidate term \d votes: 1 of 2 needed election in \d+ ms/);
  await click(page, 'Play');
  await textOf(guideOf(page)).toMatch(/2 of 4master-\d won a majority/);
  await textOf(page.getByLabel('Messages of the last election')).toMatch(/PreVote.*RequestVote.*Vote granted/);
});

const hostile = '</script><img src=x onerror="throw 1">';
const longName = `a-${'very-'.repeat(9)}long-name`;
const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: { name: ${longName}, annotations: { note: '${hostile}' } }
spec:
  replicas: 4
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: nginx }] }
`;

browserTest('a custom cluster of seven masters supports manifests, faults, stepping and sharing', async () => {
  const page = await open('#masters=9');
  await textOf(page.getByRole('alert')).toContain('masters must be an integer from 1 to 7, not 9');
  await click(page, 'Open the first scenario');
  await click(page, 'Split brain');
  await textOf(guideOf(page)).toMatch(/^Split brain 1 of 4/);
  await textOf(page.locator(':focus')).toBe('Split brain');
  await click(page, 'Your own cluster');
  await page.getByLabel('Masters', { exact: true }).and(page.getByRole('spinbutton')).fill('7');
  await page.getByLabel('Reads').selectOption('lease');
  await page.getByLabel('CheckQuorum').check();
  await page.getByLabel('Election timeout').fill('1');
  await look(page, 'playground-setup');
  await click(page, 'Start');
  await textOf(page.getByRole('alert')).toContain('Election timeout must be');
  await page.getByLabel('Election timeout').fill('400');
  await click(page, 'Start');
  await textOf(card(page, 'master-6')).toContain('ready');
  await expectRaftOnScreen(page);

  await click(page, 'Apply a manifest');
  await page.getByLabel('YAML').fill(deployment.replace('replicas', 'replicsa'));
  await click(page, 'Apply');
  await textOf(page.getByRole('alert')).toContain('unknown field "spec.replicsa"');
  await look(page, 'playground-manifest');
  await page.getByLabel('YAML').fill(deployment);
  await click(page, 'Apply');
  await textOf(card(page, 'node-0')).toMatch(/a-very|…/);
  await page.getByRole('region', { name: 'Objects' }).getByLabel('Kind').selectOption('deployments.v1.apps');
  await click(page, longName);
  await textOf(page.getByRole('dialog')).toContain(hostile);
  await click(page, 'Edit');
  await page
    .getByLabel('YAML')
    .fill((await page.getByLabel('YAML').inputValue()).replace('replicas: 4', 'replicas: 6'));
  await click(page, 'Apply');
  const objects = page.getByRole('region', { name: 'Objects' }).first();
  await textOf(objects).toContain('6/6');

  await click(page, 'Pause time');
  await click(page, 'Kill the leader');
  await page.getByLabel('Raft only').uncheck();
  await click(page, 'Next message');
  await textOf(page.getByLabel('Messages of the last step')).toContain(' → ');
  await click(page, 'Kill node-0');
  await page.getByLabel('Speed').selectOption('10');
  await click(page, 'Play');
  await textOf(card(page, 'node-0')).toContain('down');
  // The newest row is the first.
  await textOf(page.getByRole('region', { name: 'What happens' }).first()).toMatch(
    /leads the store[^]*master-\d killed/,
  );
  await click(page, 'Pause time');
  await page.getByText('Actions: 5').click();
  await look(page, 'playground-seven');
  expect(decodeURIComponent(page.url())).toMatch(/#seed=1&masters=7&.*readMode=lease.*"type":"kill","member":"node-0"/);
  const other = await repeat(page, 'playground-seven');

  await other.evaluate("location.hash = location.hash.replace(/hash=\\w+/, 'hash=0')");
  await textOf(guideOf(other)).toContain('This run differs from that of the link');
});

const nowOf = async (page: Page) => Number.parseFloat(await page.getByRole('timer').textContent());

async function pauseTime(page: Page): Promise<void> {
  await click(page, 'Pause time');
  await page.getByRole('button', { name: 'Play', exact: true }).waitFor();
}

browserTest('a reload returns to where the run was, with all its actions', async () => {
  const page = await open('#nodes=1');
  await textOf(card(page, 'node-0')).toContain('ready');
  await page.getByLabel('Speed').selectOption('100');
  await expect.poll(() => nowOf(page), { timeout: 120_000 }).toBeGreaterThan(100);
  await click(page, 'Kill master-1');
  await textOf(card(page, 'master-1')).toContain('down');
  await pauseTime(page);
  await click(page, 'Next message');
  await textOf(page.getByLabel('Messages of the last step')).toContain(' → ');
  const [paused, logs] = [await nowOf(page), await page.locator('.logs').textContent()];

  await page.reload();
  await expect.poll(() => nowOf(page), { timeout: 60_000 }).toBe(paused);
  await textOf(page.locator('.logs')).toBe(logs);
  expect(await page.getByLabel('Speed').inputValue()).toBe('100');
  await click(page, 'Kill node-0');
  await textOf(page.locator('.actions')).toMatch(/^Actions: 2.*kill node-0.*kill master-1/);

  await page.getByLabel('Speed').selectOption('1');
  await click(page, 'Play');
  await expect.poll(() => nowOf(page)).toBeGreaterThan(paused + 1);
  await page.reload();
  await expect.poll(() => nowOf(page), { timeout: 60_000 }).toBeGreaterThan(paused + 3);
  expect(decodeURIComponent(await (await repeat(page, 'reloaded')).url())).toMatch(/master-1.*node-0/);
});

browserTest('the manifest dialog keeps its text and paused time, and names what it has applied', async () => {
  const page = await open('#nodes=0');
  await textOf(card(page, 'master-0')).toContain('ready');
  await pauseTime(page);
  const paused = await nowOf(page);
  const [yaml, alert] = [page.getByLabel('YAML'), page.getByRole('alert')];
  await click(page, 'Apply a manifest');
  await yaml.fill('kind: [');
  await page.keyboard.press('Escape');
  await yaml.waitFor({ state: 'detached' });
  await click(page, 'Apply a manifest');
  expect(await yaml.inputValue()).toBe('kind: [');
  await click(page, 'Apply');
  await textOf(alert).toMatch(/^error parsing manifest/);
  expect(await nowOf(page)).toBe(paused);

  const configMaps = (...names: string[]) =>
    names.map((name) => `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name} }\n`).join('---\n');
  await yaml.fill(configMaps('first', 'NOT_A_NAME', 'third'));
  await click(page, 'Apply');
  await textOf(alert).toMatch(/^Only a part was applied: ConfigMap first\. The error: .*NOT_A_NAME/);
  await look(page, 'playground-partly-applied');
  await yaml.fill(configMaps('second'));
  await click(page, 'Apply');
  await yaml.waitFor({ state: 'detached' });
  await textOf(page.locator('.actions')).toMatch(/^Actions: 2.*done after/);
  expect(await page.locator('.play').textContent()).toBe('Play');
  expect(await nowOf(page)).toBeLessThan(paused + 1);
});

browserTest('settings with which no cluster starts get a message in the form, and the run stays', async () => {
  const page = await open();
  await textOf(guideOf(page)).toContain('Kill master-');
  const address = page.url();
  await click(page, 'Your own cluster');
  for (const [heartbeat, election, message] of [
    ['70000', '', /^Heartbeat must be a multiple of 10 from 10 to \d+, not 70000\.$/],
    ['500', '100', /^Election timeout must be .* from 2500 .*, not 100\. It must last at least five heartbeats\.$/],
  ] as const) {
    await page.getByLabel('Heartbeat').fill(heartbeat);
    await page.getByLabel('Election timeout').fill(election);
    await click(page, 'Start');
    await textOf(page.getByRole('dialog').getByRole('alert')).toMatch(message);
  }
  await look(page, 'playground-refused-setup');
  await click(page, 'Close');
  expect([page.url(), await guideOf(page).textContent()]).toEqual([address, expect.stringContaining('Kill master-')]);
});

browserTest('a long fault ends early, and until then the guide and the vote counts are readable and true', async () => {
  const page = await open();
  await textOf(guideOf(page)).toContain('Kill master-');
  const form = page.getByRole('form', { name: 'Inject a fault' });
  const inEffect = page.getByRole('list', { name: 'Faults in effect' });
  for (const kind of ['slowDisk', 'isolate']) {
    await form.getByLabel('Kind').selectOption(kind);
    await form.getByLabel('for', { exact: true }).fill('1h');
    await click(form, 'Inject');
    await textOf(inEffect).toContain(kind);
  }
  await textOf(guideOf(page)).toContain('2 of 4Waiting for an action to end: inject slowDisk');
  await textOf(page.locator('.replica')).toMatch(/cut off pre-votes: 1 of 2 needed/);
  await pauseTime(page);
  const clipped =
    "[...document.querySelectorAll('.replica > p, .vote')].filter((each) => each.scrollWidth > each.clientWidth).length";
  for (const width of [1_280, 1_000, 700]) {
    await page.setViewportSize({ width, height: 768 });
    expect(await page.evaluate(clipped), `at ${width} px`).toBe(0);
  }
  await look(page, 'playground-faults');
  await click(page, 'Play');
  await click(page, 'Heal partitions');
  await textOf(page.locator('.logs')).not.toContain('cut off');
  await inEffect.getByRole('button', { name: /^End slowDisk/ }).click();
  await textOf(inEffect).toBe('');
  await repeat(page, 'ended-early');
});
