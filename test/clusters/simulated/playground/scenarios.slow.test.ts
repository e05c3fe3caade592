/** Follows each guide to its end, and checks that what it says has happened. */

import { EventEmitter, once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { type Run, runOfScenario } from '../../../../src/additions/pages/playground/core/address.ts';
import type { PlaygroundState } from '../../../../src/additions/pages/playground/core/remote.ts';
import { defaultSetup } from '../../../../src/additions/pages/playground/core/setup.ts';
import { Playground } from '../../../../src/additions/pages/playground/playground.ts';
import { Cluster } from '../../../../src/index.ts';
import { realTime } from '../../../../src/waiting/deadline.ts';

async function start(options) {
  const cluster = await Cluster.start(options);
  onTestFinished(() => cluster.inspection.abort());
  return cluster;
}

/** Resolves with the texts of all steps. The clock jumps instead of sleeping. */
function follow(run: Run): Promise<string[]> {
  let nowMs = 0;
  const clock = { monotonicMs: () => nowMs, sleep: async (durationMs) => void (nowMs += durationMs) };
  const texts = [];
  return new Promise((resolve, onFailure) => {
    const onState = async ({ guide, nowMs, isPlaying }: PlaygroundState) => {
      if (!isPlaying) return resolve(texts);
      if (nowMs > 60_000) return (await opened).play(false);
      if (guide.isWaiting || texts.length >= guide.step) return;
      texts.push(guide.text);
      if (guide.next === null) (await opened).play(false);
      else (await opened).followGuide(guide.step);
    };
    const opened = Playground.open(run, { start, clock, onState, onFailure });
  });
}

const expected = {
  failover: [
    /leads: it appends/,
    /leads in term [2-9]/,
    /9 pods/,
    /master-\d came back .* has fetched .* from master-\d/,
  ],
  'split-brain': [/leads/, /two masters believe/, /blue succeeded, and writing red failed/, /color is blue/],
  'lost-majority': [/lose two/, /no leader/, /request failed/, /majority again/, /9 pods/],
  'unfenced-lock': [/Ann holds/, /expired/, /Bob holds/, /says "Bob"/, /says "Ann"/, /write failed, .* says "Bob"/],
  'rolling-upgrade': [/All masters/, /seventh/, /releases/, /Requests that failed: 0/],
};

const cases = Object.entries(expected).flatMap(([name, texts]) => [1, 2].map((seed) => ({ name, seed, texts })));

test.each(cases)('$name with seed $seed', async ({ name, seed, texts }) => {
  const run = runOfScenario(name);
  const said = await follow({ ...run, setup: { ...run.setup, seed } });
  expect(said).toEqual(texts.map((text) => expect.stringMatching(text)));
});

test('an action during the replay of a link ends its guide', async () => {
  const actions = [{ atMs: 50_000, type: 'kill', member: 'master-1' }];
  const run = { ...runOfScenario('lost-majority'), actions, guide: { scenario: 'lost-majority', step: 1 } };
  const states: PlaygroundState[] = [];
  const playground = await Playground.open(run, {
    start,
    clock: realTime,
    onState: (state) => states.push(state),
    onFailure: (error) => expect.fail(String(error)),
  });
  const { address } = await new Promise((resolve) => playground.share(resolve));
  expect(address).toMatch(/^seed=1&atMs=\d+&hash=\w+$/);
  const call = (made) => new Promise((resolve) => playground.send(made, resolve));
  expect(await call({ type: 'pause', member: 'program', forMs: 3_600_000 })).toBe(null);
  expect(await call({ type: 'heal' })).toContain('the program is paused');
  expect(states.at(-1).run).toEqual({ setup: run.setup, actions: [expect.objectContaining({ type: 'pause' })] });
});

test('a run returns to its position, and refuses actions on the way there', async () => {
  const actions = [{ atMs: 20_000, type: 'kill', member: 'master-1' }];
  const position = { atMs: 30_000.25, lastMessage: 0, speed: 10, isPlaying: false };
  const states: PlaygroundState[] = [];
  const playground = await Playground.open(
    { setup: { ...defaultSetup, nodes: 0 }, actions, position },
    {
      start,
      clock: realTime,
      onState: (state) => states.push(state),
      onFailure: (error) => expect.fail(String(error)),
    },
  );
  const problem = await new Promise((resolve) => playground.send({ type: 'kill', member: 'master-0' }, resolve));
  expect(problem).toContain('nothing was done');
  await expect.poll(() => states.at(-1).replaysUntilMs, { timeout: 120_000 }).toBe(null);
  expect(states.at(-1)).toMatchObject({ nowMs: 30_000.25, speed: 10, isPlaying: false, matchesLink: null });
  expect(states.at(-1).performed.map(({ action }) => action)).toEqual(actions);
});

/** Opens a run, and resolves when its time stands still. `after` resolves with the state that a control leads to. */
async function openPaused(run: Run) {
  let cluster: Cluster;
  const states = new EventEmitter();
  const playground = await Playground.open(run, {
    start: async (options) => (cluster = await start(options)),
    clock: realTime,
    onState: (state) => states.emit('state', { ...state, hash: cluster.traceHash() }),
    onFailure: (error) => states.emit('error', error),
  });
  const after = async (control = () => {}): Promise<PlaygroundState & { hash: string }> => {
    control();
    const [state] = await once(states, 'state');
    return state.isPlaying ? after() : state;
  };
  return { playground, after, state: await after() };
}

test.each(['raft', 'all'] as const)('a run returns to the end of each step through %s messages', async (scope) => {
  const paused = { speed: 1, isPlaying: false };
  const position = { atMs: 5_000, lastMessage: 0, ...paused };
  const { playground, after } = await openPaused({ setup: { ...defaultSetup, nodes: 0 }, actions: [], position });
  await after(() => playground.send({ type: 'kill', member: 'master-0' }, () => {}));
  for (let count = 0; count < 12; count += 1) {
    const { run, nowMs, lastMessage, raft, hash } = await after(() => playground.step(scope));
    const { state } = await openPaused({ ...run, position: { atMs: nowMs, lastMessage, ...paused } });
    expect(state).toMatchObject({ nowMs, raft, hash });
  }
});
