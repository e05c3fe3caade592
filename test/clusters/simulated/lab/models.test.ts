/** A workload with a sequential model. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import example from '../../../../examples/concurrency/queue.mjs';
import { checkHistory, parseHistory, stress } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';

const [workload] = example.workloads;
const { model } = workload;
const run = (change: object, options: object = {}) =>
  stress({ ...example, simulated: { seed: 1 }, seconds: 1, workloads: [{ ...workload, ...change }], ...options });

test('the job that two clients take is found, drawn and saved', async () => {
  const [reportFile, historyFile] = ['run.html', 'history.jsonl'].map((name) => join(temporaryProject({}), name));
  const { outcome, text } = await run({ rate: 1_000 }, { reportFile, historyFile });
  expect(outcome).toBe('violated');
  const [, job] = /> queue-\d: {"op":"pop"} returned "(jobs\/\d+)"/.exec(text);
  expect(text).toContain(`{"op":"push","job":"${job}"}`);
  expect(text.split(`{"op":"pop"} returned "${job}"`).length).toBeGreaterThan(2);
  expect(readFileSync(reportFile, 'utf8')).toMatch(/The history of queue is not linearizable.*The longest valid order/);
  const records = parseHistory(readFileSync(historyFile, 'utf8'));
  expect(checkHistory(records, model)).toMatchObject({ type: 'ILLEGAL', key: 'queue', stuck: { reply: job } });
});

test('a correct queue passes although calls are indeterminate', async () => {
  async function queue({ cluster: { store }, random, record }) {
    const call = random.chance(0.4) ? { op: 'push', job: random.uint32() } : { op: 'pop' };
    await record(call, async () => {
      let reply: unknown;
      await store.update('jobs', (found) => {
        const result = model.step(found ? JSON.parse(Buffer.from(found.value).toString()) : [], call);
        reply = result.reply;
        return JSON.stringify(result.state);
      });
      if (random.chance(0.05)) throw new Error('the reply is lost');
      return reply;
    });
  }
  const classify = ({ message }) => (message === 'the reply is lost' ? 'indeterminate' : undefined);
  const faults = async (cluster) => (await cluster.leader()).kill();
  const { outcome, text, history } = await run({ run: queue, classify }, { faults, seconds: 5, keepHistory: true });
  expect(outcome, text).toBe('ok');
  expect(history.filter(({ unknown }) => unknown).length).toBeGreaterThan(5);
});

test.for<[string, object, RegExp]>([
  ['throws', { model: { ...model, step: ({ none }) => none.state } }, /model.step failed for the call {"op":"p/],
  ['is missing', { model: undefined }, /record got {"op":"p.*give the workload a model/],
  ['gets no JSON', { run: ({ record }) => record({}, async () => 1n).catch(() => {}) }, /reply .* must be JSON data/],
])('the verdict says so if the model %s', async ([, change, message]) => {
  expect(await run(change)).toMatchObject({ outcome: 'violated', text: expect.stringMatching(message) });
});

test('an invalid model is refused before the run', async () => {
  await expect(run({ model: { initial: [] } })).rejects.toThrow(/model.step must be a function/);
  await expect(run({ run: 'registers' })).rejects.toThrow('model is only for your own functions');
});
