/** Clicks through the dashboard of a cluster on threads. */
import type { Locator, Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';
import { browserTest, look, openUrl } from './browser.ts';

const hostile = '</script><img src=x onerror="throw 1">';
const longName = `a-${'very-'.repeat(9)}long-name`;

function deployment(name: string, replicas: number) {
  const tolerations = [
    { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 0 },
  ];
  const spec = { containers: [{ name: 'main', image: 'nginx' }], tolerations };
  const template = { metadata: { labels: { app: name } }, spec };
  const metadata = { name, annotations: { note: hostile } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata,
    spec: { replicas, selector: { matchLabels: { app: name } }, template },
  };
}

/** The cluster stops after the page has closed. */
async function start(options: ClusterOptions, expected?: RegExp): Promise<{ cluster: Cluster; page: Page }> {
  const cluster = await Cluster.start(options);
  onTestFinished(() => cluster.stop());
  return { cluster, page: await openUrl((await cluster.dashboard()).url, expected && { expected }) };
}

const card = (page: Page, name: string): Locator => page.getByRole('listitem', { name, exact: true });
const section = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });
const click = (within: Page | Locator, name: string) => within.getByRole('button', { name, exact: true }).click();
const textOf = (place: Locator) => expect.poll(async () => (await place.allTextContents()).join('\n'));

browserTest('masters and their parts are killed, paused and cut off, and stale data is marked', async () => {
  // A fault with a wrong target is refused, objects cannot be read without an API server, and nothing after the end.
  const { cluster, page } = await start({ masters: 3, nodes: 1 }, /status of (400|5\d\d)|net::ERR_/);
  const { name: leader } = await cluster.leader();
  await textOf(card(page, leader)).toMatch(/store leaderAPI server runningcontrollers \w+scheduler \w+gateway running/);
  await textOf(page.locator('.master')).toContain('store follower');
  await click(page, 'Kill the leader');
  await textOf(card(page, leader)).toMatch(/store down.*committed \d+.*stale for \d+ s: its store is down/);
  await textOf(section(page, 'What happens')).toContain(`${leader} killed`);
  await click(page, `Restart ${leader}`);
  await textOf(card(page, leader)).toMatch(/^master-\dready(?!.*stale)/);

  const master = card(page, 'master-0');
  await master.getByRole('button', { name: /^scheduler/ }).press('Enter');
  await click(master, 'Pause master-0/scheduler');
  await textOf(master).toMatch(/API server running.*scheduler paused/);
  await click(master, 'Resume master-0/scheduler');
  await textOf(master).toMatch(/scheduler (standby|active)/);
  await click(master, 'Kill master-0/scheduler');
  await textOf(master).toMatch(/API server running.*scheduler down/);
  await page.getByRole('heading', { name: 'Actors', exact: true }).click();
  await page.getByLabel('Find an actor').fill('0/sched');
  await textOf(card(page, 'master-0/scheduler')).toContain('killed');
  await click(card(page, 'master-0/scheduler'), 'Restart master-0/scheduler');
  await textOf(card(page, 'master-0/scheduler')).toMatch(/running restarts: \d/);
  await page.getByLabel('Find an actor').fill('');

  await page.getByRole('checkbox', { name: 'master-1' }).check();
  await click(page, 'Cut these off from the other masters');
  await textOf(card(page, 'master-1')).toContain('it is cut off');
  await page.getByRole('heading', { name: 'Messages between actors' }).click();
  await textOf(section(page, 'Message rates')).toContain('/store → master-');
  await look(page, 'dashboard-partition');
  await click(page, 'Heal partitions');
  await textOf(section(page, 'Masters')).not.toContain('stale');

  await page.getByRole('slider').press('Home');
  await click(page, 'Back to now');
  await click(page, 'Add a master');
  await textOf(card(page, 'master-3')).toMatch(/^master-3ready/);
  page.once('dialog', (dialog) => void dialog.accept());
  await click(page, 'Remove master-3');
  await card(page, 'master-3').waitFor({ state: 'detached' });

  await page.getByLabel('target').fill(hostile);
  await click(page, 'Inject');
  await textOf(page.getByRole('status')).toContain('</script><img');
  await page.getByLabel('target').fill('[master-0/apiserver, master-1/apiserver, master-2/apiserver]');
  await page.getByLabel('for', { exact: true }).fill('10m');
  await click(page, 'Inject');
  await textOf(section(page, 'Nodes')).toMatch(/stale for .*: no API server responds.*node-0/);
  await textOf(section(page, 'Objects')).toContain('no API server responds');
  await (await cluster.dashboard()).close();
  await textOf(page.getByRole('alert')).toMatch(/stale for \d+ s: no connection/);
  await look(page, 'dashboard-stale');
});

browserTest('a pod is paused, resumed and killed from its dialog', async () => {
  const { cluster, page } = await start({ masters: 1, nodes: 1 });
  await cluster.apply(deployment('web', 1));
  await cluster.waitFor('deployment/web', 'Available');
  const [{ metadata }] = await cluster.api.list('pods');
  const pod = `pod/${metadata.name}`;
  await card(page, 'node-0')
    .getByRole('button', { name: /^default\/.*: ready$/ })
    .click();
  const dialog = page.getByRole('dialog');
  for (const [button, event] of [
    ['Pause', 'paused'],
    ['Resume', 'resumed'],
    ['Kill', 'killed'],
  ]) {
    await click(dialog, `${button} ${pod}`);
    await textOf(page.locator('section', { hasText: 'What happens' })).toContain(`${pod} ${event}`);
  }
  await cluster.waitFor(pod, ({ status }) => status.containerStatuses[0].restartCount === 1);
  await look(page, 'dashboard-pod');
});

browserTest('with seven masters, pods move between nodes, and tables follow objects with hostile text', async () => {
  const { cluster, page } = await start({ masters: 7, nodes: 3 });
  await cluster.apply([deployment('web', 6), deployment(longName, 2)]);
  const podsOn = (node: string) => card(page, node).getByRole('button', { name: /^default\/.*: ready$/ });
  await textOf(section(page, 'Nodes')).toContain('8 of 8 pods ready');
  await textOf(section(page, 'Pod objects')).toContain(longName);
  await look(page, 'dashboard-seven');

  await click(page, 'Pause master-0');
  await textOf(card(page, 'master-0')).toContain('its store is paused');
  await click(page, 'Kill node-0');
  await textOf(card(page, 'node-0')).toMatch(/^node-0down.*stale for .*: it is down/);
  await expect
    .poll(async () => (await podsOn('node-1').count()) + (await podsOn('node-2').count()), { timeout: 60_000 })
    .toBe(8);
  await click(page, 'Resume master-0');
  await click(page, 'Restart node-0');
  await textOf(card(page, 'node-0')).toMatch(/^node-0ready.*no pods$/);

  const dialog = page.getByRole('dialog');
  await click(page, 'node-1');
  await dialog
    .getByRole('button', { name: /^Log of/ })
    .first()
    .click();
  await dialog.getByRole('log').waitFor();
  await page.keyboard.press('Escape');
  await podsOn('node-1').first().click();
  await textOf(dialog).toMatch(/Why.*Scheduled.*nodeName: node-1/s);
  await click(dialog, 'Close');

  const objects = section(page, 'Objects');
  await objects.getByLabel('Kind').selectOption('Deployment (apps)');
  await click(objects, longName);
  await textOf(dialog).toContain(hostile);
  await look(page, 'dashboard-object');
  await click(dialog, 'Close');
  await objects.getByLabel('Kind').selectOption('Secret');
  await cluster.apply({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'key' },
    type: hostile,
    data: { pin: 'MTIzNA==' },
  });
  await textOf(section(page, 'Secret objects')).toContain(hostile);
  await click(objects, 'key');
  await textOf(dialog).toContain('pin: <redacted>');
  expect(await page.locator('img').count()).toBe(0);
});

browserTest('faults from the form are listed while they last, and can be ended early', async () => {
  const { cluster, page } = await start({ masters: 3, nodes: 1 });
  const form = page.getByRole('form', { name: 'Inject a fault' });
  const inEffect = page.getByRole('list', { name: 'Faults in effect' });
  const isCutOff = async () => (await cluster.status()).masters.map(({ cutOffFrom = [] }) => cutOffFrom.length > 0);
  const inject = async (kind: string, target?: string) => {
    await form.getByLabel('Kind').selectOption(kind);
    if (target !== undefined) await form.getByLabel('target').fill(target);
    await form.getByLabel('for', { exact: true }).fill('1h');
    await click(form, 'Inject');
    await textOf(inEffect).toContain(`${kind} master-`);
  };
  await inject('slowDisk', 'master-1');
  await inject('isolate', 'master-2');
  await textOf(card(page, 'master-2')).toContain('it is cut off');
  await textOf(inEffect).toMatch(/slowDisk master-1\d+ s left.*isolate master-2\d+ s left/);
  await look(page, 'dashboard-faults');
  await click(page, 'Heal partitions');
  await textOf(inEffect).not.toContain('isolate');
  expect(await isCutOff()).toEqual([false, false, false]);
  await click(page, 'End slowDisk master-1');
  await textOf(inEffect).toBe('');

  // The first is the example of the form, and the second is what the command `partition` takes.
  for (const groups of [undefined, 'master-0 master-1,master-2']) {
    await inject('partition', groups);
    expect(await isCutOff()).toEqual([true, true, true]);
    await click(page, 'End partition master-0, master-1, master-2');
    await textOf(inEffect).toBe('');
    expect(await isCutOff()).toEqual([false, false, false]);
  }
});

browserTest('a search finds a pod behind 1,100 others, by each name that the page has for it', async () => {
  const { cluster, page } = await start({ masters: 1, nodes: 2 });
  await cluster.apply(deployment('web', 1));
  const spec = { containers: [{ name: 'main', image: 'nginx' }], schedulerName: 'nobody' };
  await cluster.apply(
    Array.from({ length: 1_100 }, (_, index) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: `a-${index}` },
      spec,
    })),
  );
  const objects = section(page, 'Objects');
  await textOf(objects).toContain('These are the first 500 objects');
  const button = section(page, 'Nodes').getByRole('button', { name: /^default\/web-.*: ready$/ });
  const tooltip = await button.getAttribute('title');
  const [, name] = /\/(.*):/.exec(tooltip);
  const shown = await button.textContent();
  expect(shown).toBe(`web-…-${name.slice(-5)}`);
  for (const find of [name, shown, tooltip]) {
    await page.getByLabel('Find an object').fill('nothing');
    await textOf(objects).toContain('No objects found');
    await page.getByLabel('Find an object').fill(find);
    await textOf(objects.locator('tbody tr')).toMatch(new RegExp(`^default${name}.*$`));
  }
  await page.getByLabel('Find a node').fill('NODE-1');
  await textOf(page.locator('.nodes > li')).toMatch(/^node-1.*$/);
  await look(page, 'dashboard-search');
});

browserTest('"Back to now" ends Play, and a double click adds one master', async () => {
  const { cluster, page } = await start({ masters: 1, nodes: 0 });
  const picture = section(page, 'The last minutes');
  await picture.getByLabel('Speed').selectOption('0.02');
  await click(picture, 'Play');
  await click(picture, 'Back to now');
  await textOf(picture).toMatch(/Play(?!.*The picture shows the past)/);

  const commands: string[] = [];
  page.on('request', (request) => request.method() === 'POST' && commands.push(request.postDataJSON().type));
  await page.getByRole('button', { name: 'Add a master' }).dblclick();
  await textOf(card(page, 'master-1')).toMatch(/^master-1ready/);
  expect([commands, cluster.masters().length]).toEqual([['addMaster'], 2]);
});
