/** A trace shows each call with the outcome that its caller saw, and names the fault behind it. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { violationsOf } from '../../../../src/lab/engine/core/violation.ts';
import { TrialPool } from '../../../../src/lab/engine/trial-pool.ts';
import { traceAbout, traceOf } from '../../../../src/lab/replay/core/trace.ts';
import { runView } from '../../../../src/lab/replay/core/view/run-view.ts';

const module = fileURLToPath(new URL('calling-test.mjs', import.meta.url));
const pool = new TrialPool(1);
const early = { at: '50ms', for: '3s' };

afterAll(() => pool[Symbol.dispose]());

async function run(...steps) {
  const options = { faults: null, masters: 1, endsEarly: true };
  const trial = { seed: 1, subject: 'workloads', module, options, steps } as const;
  const { verdict, log, trace } = await pool.run({ trial, record: 'messages' });
  const [violation] = violationsOf(verdict);
  return { trial, log, trace, violation, text: traceOf(log, violation).text.replace(/ +/g, ' ') };
}

test('an ask that hangs shows its timeout, and all replies of the round in which it got stuck', async () => {
  const { text } = await run();
  expect(text).toMatch(/ask decide null \(timed out at 1\.\d+ s\)/);
  expect(text).toMatch(/> [cd] ask vote "ballot-7" \(also to [cd], with the same result\)/);
  expect(text).toContain('Of the 4 receivers of this ask vote: 2 replied true, 2 replied false.');
});

test.each([
  [
    { kill: 'actor a' },
    /- \S+ s voter > a ask vote \S+ \(not sent because of the kill of a\) \(failed with noSuchActor/,
  ],
  [{ isolate: 'actor a' }, /> a ask vote \S+ \(lost to the isolation of a\) \(timed out at /],
  [{ partition: [['actor a'], ['actor voter']] }, /> a ask vote \S+ \(lost to the partition\)/],
  [{ drop: 'actor a', chance: 1, oneWay: true }, /a > voter reply to \d+: true \(lost to the drop at a\)/],
  [{ isolate: 'client-0' }, /ask decide null \(not sent because of the isolation of client-0\) \(timed out .*mjs:\d+]/],
  [{ drop: 'client-0', chance: 1 }, /ask decide null \(not sent because of the drop at client-0\)/],
])('a call that meets %j names that fault', async (fault, line) => {
  expect((await run({ ...early, ...fault })).text).toMatch(line);
});

test('a later kill is not blamed for a request that was lost', async () => {
  const { text } = await run({ ...early, isolate: 'actor a' }, { at: '300ms', kill: 'actor a', for: '3s' });
  expect(text).toMatch(/lost to the isolation of a[^]* a killed$/m);
});

test('a call ends with its caller', async () => {
  const { log } = await run({ ...early, pause: 'actor a' }, { at: '300ms', kill: 'actor voter', for: '3s' });
  expect(traceAbout(log, 'ballot-7').text).toMatch(/> a +ask vote \S+ \(its caller ended at 0\.3/);
});

test('a tell that was not sent is whole in the viewer, takes no number, and does not change the run', async () => {
  const { trial, log, trace, violation } = await run({ ...early, kill: 'actor a' });
  const row = runView(log, violation, '').rows.find(({ text }) => text.startsWith('tell note'));
  expect(row.text).toMatch(/^.{0,150} \(not sent because of the kill of a\)$/);
  expect(row.number).toBeUndefined();
  expect(row.content).toEqual([JSON.stringify({ padding: 'x'.repeat(30_000), end: 'of the note' })]);
  expect((await pool.run({ trial })).trace).toBe(trace);
});

test('the viewer gives the requests of a pod a receiver, and its own events none', async () => {
  const options = { faults: null, seconds: 0.5 };
  const trial = {
    seed: 1,
    subject: 'workloads',
    module: resolve('examples/services/shop-test.mjs'),
    options,
    steps: [],
  };
  const { rows } = runView((await pool.run({ trial, record: 'messages' })).log, null, '');
  expect(rows.find(({ text }) => text.startsWith('POST /charges')).to).toMatch(/^pod\/bank/);
  expect(rows.find(({ text }) => text.startsWith('starts on node')).to).toBeUndefined();
});
