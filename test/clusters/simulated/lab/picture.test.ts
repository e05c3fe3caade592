/** The picture of a run shows what happened, and recording it does not change the run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { RunRecorder } from '../../../../src/lab/recorder/run-recorder.ts';
import { stateAt } from '../../../../src/lab/reports/core/picture/recording.ts';
import { stress, Timeline } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { blocksOf, pageOf } from '../../../support/report-pages.ts';

const options = { masters: 3, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 } } as const;
const key = '</script><b>';

async function splitBrain(cluster: Cluster): Promise<void> {
  await cluster.partition(['master-0'], ['master-1', 'master-2']);
  await cluster.store.put(key, 'secret', { replica: 'master-0/store', timeoutMs: 100 }).catch(() => {});
  await cluster.sleep(2_000);
  await cluster.store.put('b', '', { replica: 'master-2/store' });
  await cluster.heal();
  await cluster.kill('master-2');
  await cluster.sleep(500);
}

test('a recording has roles, logs, operations, faults and cut links', async () => {
  await using cluster = await Cluster.start(options);
  const recorder = new RunRecorder(cluster.inspection);
  await splitBrain(cluster);
  const { masters, clients, faults, links, messages, lastedMs } = recorder.recording();
  const statesAt = (atMs: number) => masters.map(({ states }) => stateAt(states, atMs));
  const [old] = statesAt(90);
  expect(old).toMatchObject({ role: 'leader', term: 2 });
  expect(old?.lastIndex).toBeGreaterThan(old?.commit ?? Infinity);
  expect(statesAt(1_900).filter((state) => state?.role === 'leader')).toMatchObject([{ term: 3 }]);
  expect(statesAt(lastedMs)[2]?.role).toBe('down');
  expect(clients.map(({ name, operations }) => [name, operations.at(-1)?.result])).toEqual([
    ['client at master-0', 'unclear'],
    ['client at master-2', 'done'],
  ]);
  expect(faults).toMatchObject([{ text: 'partition: master-0 | master-1, master-2' }]);
  expect([stateAt(links, 1_000)?.cut.length, stateAt(links, lastedMs)?.cut.length]).toEqual([4, 0]);
  expect(new Set(messages.map(([, , , carries]) => carries))).toEqual(new Set([0, 1, 2]));
  await using unrecorded = await Cluster.start(options);
  await splitBrain(unrecorded);
  expect(unrecorded.traceHash()).toBe(cluster.traceHash());
});

test('a timeline draws a partition as Mermaid, SVG and HTML, and escapes keys', async () => {
  await using cluster = await Cluster.start(options);
  using timeline = new Timeline(cluster);
  await splitBrain(cluster);
  expect(timeline.toMermaid()).toMatch(/Note over master_0,master_\d: partitioned[^]*: healed/);
  expect(timeline.toSvg().match(/class="cut"/g)).toHaveLength(2);
  expect(timeline.toSvg(9_000)).not.toContain('class="cut"');
  expect(timeline.toSvg()).toContain('put &lt;/script&gt;&lt;b&gt; at master-0');
  expect(timeline.toHtml()).toContain('put \\u003c/script>\\u003cb> at master-0');
  expect(timeline.toSvg() + timeline.toHtml()).not.toMatch(/<b>|secret/);
});

test('lanes show role leaders and ready pods, and a killed part stays down after a pause', async () => {
  await using cluster = await Cluster.start({ masters: 5, threadsPerMaster: 1, simulated: { seed: 1 } });
  const holder = (await cluster.status()).leaders.controllers ?? '';
  const dead = cluster.masters().find((master) => master !== holder);
  await cluster.kill(`${dead}/server`);
  const recorder = new RunRecorder(cluster.inspection);
  await cluster.pause(`${dead}`, { forMs: 100 });
  await cluster.pause(holder);
  await cluster.sleep(4_000);
  await cluster.apply('examples/web.yaml');
  await cluster.settled();
  const { masters, lanes = [] } = recorder.recording();
  const textsOf = (lane: string) => lanes.find(({ name }) => name === lane)?.states.map(({ text }) => text);
  expect(masters.find(({ name }) => name === dead)?.states).toMatchObject([{ role: 'down' }]);
  const successor = (await cluster.status()).leaders.controllers;
  expect(textsOf('controllers')).toEqual([holder, `${holder}, paused`, 'nobody', successor]);
  expect(textsOf('pods of web')?.join()).toMatch(/^0 of (\d) ready.*,\1 of \1 ready$/);
});

test.each(['request', 'reply'])('a write whose %s is lost is drawn as its client saw it', async (lost) => {
  await using cluster = await Cluster.start(options);
  const client = cluster.inspection.openClient({ name: 'client-0' }).cluster;
  const recorder = new RunRecorder(cluster.inspection);
  const when = lost === 'reply' ? { when: 'client-0 sends put a' } : {};
  const faults = cluster.faults.run({ steps: [{ drop: 'client-0', chance: 1, for: '1s', ...when }] });
  await cluster.sleep(50);
  await expect(client.store.put('a', '', { timeoutMs: 100 })).rejects.toThrow();
  await faults;
  expect((await client.store.get('a')) !== undefined).toBe(lost === 'reply');
  const { operations } = recorder.recording().clients.find(({ name }) => name === 'client-0');
  expect(operations.map(({ result }) => result)).toEqual(['unclear', 'done']);
});

function putWithRetry({ cluster }) {
  const put = () => cluster.store.put('a', '', { replica: 'master-0/store', timeoutMs: 100 });
  return put().catch(put);
}

test.each([
  { name: 'own', run: putWithRetry },
  { name: 'registers', run: 'registers' },
])('a report of $name draws as many failures as it counts', async (workload) => {
  const reportFile = join(temporaryProject({}), 'run.html');
  const faults = { steps: [{ at: '300ms', kill: ['master-0', 'master-1'], for: '2s' }] };
  await stress({ ...options, workloads: [{ rate: 20, ...workload }], faults, seconds: 3, reportFile });
  const page = pageOf({ toHtml: () => readFileSync(reportFile, 'utf8') });
  const drawn = blocksOf(page, 'runs')[0].runs[0].recording.clients.flatMap(({ operations }) => operations);
  const countOf = (wanted: string) => drawn.filter(({ result }) => result === wanted).length;
  const cells = blocksOf(page, 'table')[0].table[1].slice(2, 4);
  const counted = cells.map((cell) => cell.match(/\d+/g).reduce((sum, each) => sum + Number(each), 0));
  expect([countOf('failed'), countOf('unclear')]).toEqual(counted);
  expect(Math.min(countOf('failed'), countOf('uncounted'))).toBeGreaterThan(0);
});
