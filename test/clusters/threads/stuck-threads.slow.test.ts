/** Calls that end an actor do not wait for a thread that cannot be terminated. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { parent, stuck } from './stuck-actor.ts';
import { patient } from './until.ts';

const places = {
  'its own thread': (cluster) => cluster.spawn('busy', stuck),
  'a shared thread': (cluster) => cluster.spawn('busy', stuck, { thread: 'pool' }),
  'the thread of a child': async (cluster) => (await cluster.spawn('parent', parent)).ask('spawn', null, patient),
};
const calls = {
  'cluster.stop': (cluster) => cluster.stop(),
  // A child is stopped by a request, which has its own deadline.
  stop: (_cluster, actor) => actor.stop().catch(({ message }) => expect(message).toContain('parent/busy failed')),
  kill: (cluster, actor) => cluster.kill(actor.name),
  async restart(cluster, actor) {
    await cluster.restart(actor.name);
    expect(await actor.ask('ping', null, patient)).toBe('pong');
  },
};
const cases = Object.keys(places).flatMap((place) => Object.keys(calls).map((call) => [call, place]));

test.for(cases)('%s ends while an actor is stuck on %s, and names it', { timeout: 60_000 }, async ([call, place]) => {
  const folder = mkdtempSync(join(tmpdir(), 'stuck-'));
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => {
    warn.mockRestore();
    rmSync(folder, { recursive: true });
  });
  const cluster = await Cluster.start({ kubernetes: false, masters: 1 });
  const actor = await places[place](cluster);
  actor.tell('block', folder);
  await expect.poll(() => existsSync(join(folder, 'blocked'))).toBe(true);
  await calls[call](cluster, actor);
  await cluster.stop();
  expect(warn.mock.calls).toEqual([[expect.stringContaining(`the thread of ${actor.name} has`), 'ThreadStuckError']]);
});
