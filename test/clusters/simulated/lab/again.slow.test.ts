/** A failed simulated run is repeated from its file, explained, and changed until it passes. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { quoted } from '../../../../src/base/shell-word.ts';
import { parseCommandLine } from '../../../../src/cli/core/command-line.ts';
import { runReplay } from '../../../../src/cli/lab/replay.ts';
import type { Cluster } from '../../../../src/index.ts';
import { recordTrial } from '../../../../src/lab/engine/recorded-trial.ts';
import { traceUntil } from '../../../../src/lab/replay/core/trace.ts';
import { exploreCrashes, type Run, replay, type StressVerdict, stress } from '../../../../src/lab.ts';
import { tracePageIn } from '../../../support/trace-page.ts';

const module = new URL('seats.mjs', import.meta.url);
const folder = mkdtempSync(join(tmpdir(), 'again-'));
const file = join(folder, 'failure.json');
let verdict: StressVerdict;
let run: Run;

beforeAll(async () => {
  // The first leader dies when it has sent a write to its followers, and before their replies can reach it.
  const steps = [
    { delay: 'every master', to: 'every master', by: '20ms', for: '2s' },
    { when: 'any client sends put seat/*', skip: 48, at: '30ms', kill: 'master-0', for: '300ms' },
    { at: '1900ms', pause: 'master-2', for: '10ms' },
  ] as const;
  verdict = await stress({ module, faults: { steps }, simulated: { seed: 1 }, failureFile: file });
  run = await replay(file);
}, 120_000);

afterAll(() => {
  run[Symbol.dispose]();
  rmSync(folder, { recursive: true });
});

test('a failure file replays to the same run', () => {
  expect(verdict.text).toContain(`again: threemaster lab replay ${quoted(file)}`);
  expect(run.isSame).toBe(true);
  expect(run.verdict.findings).toEqual(verdict.findings);
});

test('the trace of a violation has the write without a reply, the kill, and the second write', () => {
  const [, customer = '', first = '', second = ''] = /(customer-\d+) has (\S+) and (\S+)/.exec(verdict.text) ?? [];
  const { text, messages } = run.before(run.violation);
  expect(run.text).toBe(text);
  const [one, other] = [first, second]
    .map((seat) =>
      messages.find(({ type, names }) => type === 'put' && names.includes(seat) && names.includes(customer)),
    )
    .toSorted((left, right) => (left?.number ?? 0) - (right?.number ?? 0));
  expect(text).toMatch(new RegExp(`killed.*; client-\\d gets no reply to ${one?.number}\\b[^]* ${other?.number} `));
  const append = messages.find(({ type, names }) => type === 'append' && names.includes(customer));
  expect(append?.cause).toBe(one?.number);
  const { rows } = tracePageIn(run.toHtml());
  const causes = rows.filter(({ isCause, type }) => isCause && type === 'message');
  expect(causes.map(({ number }) => number)).toEqual(messages.map(({ number }) => number));
  expect(causes.map((row) => row.text)).toContainEqual(expect.stringContaining(`put ${one?.names.join(' = ')}`));
});

test('an unchanged replay is equal, and a timely first write prevents the violation', async () => {
  const same = await run.change();
  expect(run.compare(same)).toMatchObject({ differsAt: null });
  const { changes, text } = await run.preventions({ runsMax: 12 });
  expect(text).toMatch(/The test passes if messages? \d+ /);
  const other = await run.change(...(changes[0] ?? []));
  expect(other.verdict.text).not.toContain(run.violation?.names[0]);
  expect(run.compare(other).differsAt).toBe(Math.min(...(changes[0] ?? []).flatMap((each) => Object.values(each)[0])));
});

test('a member is killed when a message was sent', async () => {
  const at = run.messages.findLast(({ type, atMs }) => type === 'put' && atMs < 900)?.number ?? 0;
  const other = await run.change({ kill: { member: 'master-2', at } });
  const { differsAt } = run.compare(other);
  expect(differsAt).toBeGreaterThan(at);
  expect(other.verdict.text).toContain('fault     kill master-2');
  await expect(run.change({ lose: 1e6 })).rejects.toThrow('there is no message 1000000: this run has messages 1 to');
});

test('a cluster that is restored at a moment has the state and the remaining faults of the run', async () => {
  const seats = async (cluster: Cluster) => (await cluster.store.range({ start: 'seat/', end: 'seat0' })).count;
  const answers = run.messages.filter(({ parts }) =>
    parts.some(({ type, name }) => type === 'written' && name.startsWith('seat/')),
  );
  const { number, atMs } = answers[20] as (typeof answers)[number];
  await using cluster = await run.at(`message ${number}`);
  expect(cluster.nowMs()).toBeCloseTo(atMs, 3);
  const [report] = await cluster.faults.ended();
  expect(Object.fromEntries(report?.faults.map(({ fault, prevented }) => [fault, prevented]) ?? [])).toEqual({
    delay: null,
    kill: expect.stringMatching(/sends put seat\/\* happened 2\d times/),
    pause: null,
  });
  // Each of the four clients can have had another purchase on its way. Nobody buys after the moment.
  expect(await seats(cluster)).toBeGreaterThanOrEqual(21);
  expect(await seats(cluster)).toBeLessThanOrEqual(25);
  await expect(run.at('100 s')).rejects.toThrow('this run ends at');
});

test('a changed run can be restored at a moment, also while a fault begins', async () => {
  const lose = run.messages.find(({ type, names }) => type === 'append' && names[0]?.startsWith('seat/'))?.number ?? 0;
  const at = run.messages.findLast(({ atMs }) => atMs < 600)?.number ?? 0;
  // The second change comes before the kill, which then keeps its time.
  const killed = await run.change({ kill: { member: 'master-2', at, forMs: 200 } });
  await using cluster = await (await killed.change({ lose })).at('master-2 killed');
  await cluster.faults.ended();
  await cluster.ready();
  expect(cluster.nowMs()).toBeGreaterThan(800);
});

test('a trace can end at a moment', () => {
  const put = run.before(run.violation).messages.findLast(({ type }) => type === 'put');
  const seat = put?.names[0] ?? '';
  const { messages } = run.until(`${seat} created`);
  // An earlier attempt may have been refused.
  expect(messages.at(0)).toMatchObject({ type: 'put', names: put?.names });
  expect(messages).toContainEqual(put);
  // The reply tells of the key first, unless a watch is faster.
  const reply = run.about(seat).messages.find(({ answers }) => answers === put?.number);
  expect(messages.map(({ type }) => type)).toContain('append');
  expect(messages.at(-1)?.number).toBeLessThanOrEqual(reply?.number ?? 0);
  expect(run.about(seat, `message ${put?.number}`).messages.at(-1)).toEqual(put);
});

test('lab replay --until prints the trace up to the moment, and tries no changes', async () => {
  const { number = 0 } = run.before(run.violation).messages.find(({ type }) => type === 'append') ?? {};
  const invocation = parseCommandLine(['lab', 'replay', file, '--until', `message ${number}`], '1.0.0');
  if (invocation.type !== 'lab' || invocation.request.type !== 'replay')
    throw new Error('the command is not understood');
  const lines: string[] = [];
  const print = (line: string): void => void lines.push(line);
  expect(await runReplay(invocation.request, { print, warn: print, progress() {} })).toBe(1);
  expect(lines).toEqual([run.until(`message ${number}`).text]);
  expect(lines[0]).toMatch(new RegExp(`^Until \\S+ s, message ${number}:\n[^]*\n +${number} .* append .* ms late\\)$`));
});

test('a trace says that the client library retried a write that got no reply', async () => {
  // An update gets stuck on its way to the store, and then its master dies.
  const trigger = { when: 'any client sends update configmaps/counter', skip: 20 };
  const steps = [
    { ...trigger, drop: 'master-0/apiserver', to: 'master-0/store', chance: 1, for: '100ms' },
    { ...trigger, at: '100ms', kill: 'master-0', for: '100ms' },
  ];
  const setup = ({ api }: Cluster) =>
    api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'counter' } });
  const increase = async ({ cluster: { api } }) => {
    const counter = await api.get('configmap/counter');
    await api.update({ ...counter, data: { after: counter.metadata.resourceVersion } }).catch(() => {});
  };
  const workloads = [{ run: increase, clients: 4, rate: 200 }];
  const options = { masters: 3, nodes: 0, controllers: [], setup, workloads, seconds: 0.5, faults: { seed: 1, steps } };
  const plain = { seed: 1, subject: 'workloads', module: null, options, steps: [] } as const;
  const { log } = await recordTrial({ trial: plain, record: 'messages' });
  const repeating = log?.messages.filter(({ repeats }) => repeats !== undefined) ?? [];
  const [second] = repeating;
  if (log === null || second === undefined) throw new Error('no write was repeated');
  for (const { repeats = 0, parts } of repeating)
    expect(log.messages[repeats - 1]).toMatchObject({ to: 'master-0/apiserver', parts });
  // Several clients send equal updates. Only those with a new attempt count as repeated, and each of them once.
  expect(new Set(repeating.map(({ repeats }) => repeats)).size).toBe(repeating.length);
  const { text } = traceUntil(log, second, second.names);
  expect(text).toMatch(new RegExp(` ${second.repeats} [^]* ${second.number} .*\\(retry of ${second.repeats}, `));
});

test('the failure of a controller is repeated and explained', async () => {
  const failureFile = join(folder, 'pages.json');
  const report = await exploreCrashes({ module: new URL('pages.mjs', import.meta.url), failureFile });
  expect(report.text).toContain(`again: threemaster lab replay ${quoted(failureFile)}`);
  using pages = await replay(failureFile);
  expect(pages.isSame).toBe(true);
  expect(pages.violation).toMatchObject({ claim: "controller: it survives 'crash after request 1'", text: '2 pages' });
  expect(pages.before(pages.violation).text).toMatch(
    /fault at request 1 .*crash[^]* controller +> .* create configmaps[^]*started again[^]* controller +> .* create configmaps/,
  );
  await using cluster = await pages.at('controller started again');
  expect(await cluster.api.list('configmaps', { selector: 'type=page' })).toHaveLength(1);
  const own = { controller() {}, scenario() {}, check() {} };
  await expect(exploreCrashes({ ...own, failureFile })).rejects.toThrow("module: './my-test.mjs'");
  await expect(exploreCrashes({ module })).rejects.toThrow('such as { controller, scenario, check }');
});

test('an edited or invalid failure file is refused', async () => {
  const text = readFileSync(file, 'utf8');
  const refusal = async (changed: string): Promise<string> => {
    writeFileSync(join(folder, 'other.json'), changed);
    return replay(join(folder, 'other.json')).then(String, (error: Error) => error.message);
  };
  expect(await refusal(text.replace('"seed": ', '"seed": 4'))).toContain('was changed after it was written');
  expect(await refusal('{}')).toContain('is not a failure file');
  await expect(replay(join(folder, 'nothing.json'))).rejects.toThrow('does not exist');
});

test('a test with functions needs a module to be saved, and a simulated run', async () => {
  const workloads = [async () => {}];
  const simulated = { seed: 1 };
  await expect(stress({ workloads, simulated, failureFile: file })).rejects.toThrow("module: './my-test.mjs'");
  await expect(stress({ workloads: ['locks'], failureFile: file })).rejects.toThrow('add simulated');
  await expect(stress({ module: new URL('web.ts', import.meta.url).href, simulated })).rejects.toThrow(
    'it must export the options of a test',
  );
});
