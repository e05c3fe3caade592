/** What differs between the ends of two runs, and what an old list lacks. */
import { expect, test } from 'vitest';
import type { JsonObject } from '../../../../src/kubernetes/api/json/json.ts';
import { differencesOf, endStateOf, noiseOf, noNoise } from '../../../../src/tools/lab/programs/end-state.ts';
import { lagOf, ObjectHistory } from '../../../../src/tools/lab/programs/object-history.ts';
import { programReport } from '../../../../src/tools/lab/programs/program-report.ts';
import { Story } from '../../../../src/tools/lab/programs/story.ts';

/** One change: the step, the name of a secret, and its new content. Null deletes it. */
type Step = readonly [step: number, name: string, content: JsonObject | null, metadata?: JsonObject];

let uids = 0;

function historyOf(steps: readonly Step[]): ObjectHistory {
  const history = new ObjectHistory();
  for (const [index, [step, name, content, metadata]] of steps.entries()) {
    history.step = step;
    const key = `/registry/secrets/default/${name}`;
    const present = history.objects.get(key);
    uids += 1;
    const uid = present?.uid ?? `00000000-0000-0000-0000-${String(uids).padStart(12, '0')}`;
    const type = { apiVersion: 'v1', kind: 'Secret' };
    const object = content && { ...type, metadata: { name, namespace: 'default', uid, ...metadata }, ...content };
    history.take({ key, object, former: present?.object ?? null, revision: index + 1 });
  }
  return history;
}

function textsOf(usual: readonly Step[], found: readonly Step[]): readonly string[] {
  const [left, right] = [usual, found].map((steps) => endStateOf(historyOf(steps).changes));
  return differencesOf(left ?? new Map(), right ?? new Map(), noNoise).map(({ text }) => text);
}

test('missing objects, other counts and other fields are reported', () => {
  const usual: Step[] = [
    [1, 'volume', { data: { size: 1 } }],
    [1, 'key-abcde', {}, { generateName: 'key-' }],
  ];
  expect(textsOf(usual, usual)).toEqual([]);
  expect(textsOf(usual, usual.slice(1))).toEqual(['secret/volume is missing; it exists if nothing goes wrong']);
  expect(textsOf(usual, [...usual, [1, 'old', {}]])).toEqual(['secret/old exists; it does not if nothing goes wrong']);
  expect(textsOf(usual, [...usual, [1, 'key-fghij', {}, { generateName: 'key-' }]])).toEqual([
    'there are 2 secret/key-*; there are 1 if nothing goes wrong',
  ]);
  expect(textsOf(usual, [...usual, [1, 'volume', { data: { size: 2 } }]])).toEqual([
    'data.size of secret/volume is <redacted>; it is different if nothing goes wrong',
  ]);
});

test('times, uids, versions, labels and the status do not count', () => {
  const [early, late] = ['2026-01-01T00:00:00Z', '2026-01-02T00:00:00Z'];
  const uid = '0f3c2a10-aaaa-4bbb-8ccc-0123456789ab';
  const one: Step[] = [
    [1, 'a', { data: { made: early, version: '1' }, status: { ready: 1 } }, { resourceVersion: '1' }],
    [1, 'b', {}],
  ];
  const other: Step[] = [
    [1, 'a', { data: { made: late, version: '2' }, status: { ready: 2 } }, { resourceVersion: '9', labels: {} }],
    [1, 'b', {}],
  ];
  expect(textsOf(one, other)).toEqual([]);
  expect(
    textsOf([[1, 'a', { data: { owner: uid } }]], [[1, 'a', { data: { owner: uid.replace('0f', '1f') } }]]),
  ).toEqual([]);
});

test('an object that is deleted while it should stay has lost its content', () => {
  const usual: Step[] = [
    [1, 'volume', {}],
    [2, 'volume', null],
    [3, 'volume', {}],
  ];
  const again: Step[] = [
    [3, 'volume', null],
    [3, 'volume', {}],
  ];
  expect(textsOf(usual, [...usual, ...again])).toEqual([
    'secret/volume was deleted in step 3, and created again; it stays if nothing goes wrong',
  ]);
  // In step 2 it should go, however often.
  const twice: Step[] = [
    [2, 'volume', {}],
    [2, 'volume', null],
  ];
  expect(textsOf(usual, [...usual.slice(0, 2), ...twice, ...usual.slice(2)])).toEqual([]);
  // The deletion of step 2 can come late.
  expect(
    textsOf(usual, [
      [1, 'volume', {}],
      [3, 'volume', null],
      [3, 'volume', {}],
    ]),
  ).toEqual([]);
});

test('what differs between two runs without faults is ignored later', () => {
  const run = (password: string, end: string): Step[] => [
    [1, 'login', { data: { password, user: 'ann' } }],
    [1, `job-${end}`, {}],
  ];
  const [one, other] = [historyOf(run('x', 'q1')), historyOf(run('y', 'r2'))];
  const noise = noiseOf(
    (each) => endStateOf(one.changes, each),
    (each) => endStateOf(other.changes, each),
  );
  const differences = (steps: readonly Step[]) =>
    differencesOf(endStateOf(one.changes, noise), endStateOf(historyOf(steps).changes, noise), noise);
  expect(differences(run('z', 's3'))).toEqual([]);
  expect(differences([...run('z', 's3'), [1, 'job-t4', {}]]).map(({ text }) => text)).toEqual([
    'there are 2 secret/job-*; there are 1 if nothing goes wrong',
  ]);
});

test('an old list still has deleted objects, and lacks new ones', () => {
  const deletionTimestamp = '2026-01-01T00:00:00Z';
  const history = historyOf([
    [1, 'shop', {}],
    [2, 'shop', {}, { deletionTimestamp }],
    [2, 'shop', null],
    [3, 'shop', {}],
    [3, 'page', {}],
  ]);
  const lagAt = (revision: number) => lagOf(history.at(revision, 'secrets'), history.at(9, 'secrets'));
  expect(lagAt(2)).toEqual(['still has the former secret/shop, which is being deleted', 'lacks secret/page']);
  expect(lagAt(3)).toEqual(['lacks secret/shop', 'lacks secret/page']);
  expect(lagAt(5)).toEqual([]);
  expect(history.steps(({ place }) => place === 'default/shop').map((changes) => changes.length)).toEqual([0, 1, 2, 1]);
});

test('a report tells the shortest story and the command that repeats it', () => {
  const story = new Story();
  const place = { step: 1, resource: 'secrets', object: 'default/volume' };
  story.request({ ...place, verb: 'get' });
  story.news('you created sites default/shop');
  story.request({ ...place, verb: 'create' }).remark = '409 Conflict';
  story.request({ ...place, verb: 'create' }).remark = '409 Conflict';
  const fault = { type: 'crashAfter', place: { ...place, verb: 'create', time: 1 }, downUntil: null } as const;
  const wrong = ['secret/volume is missing; it exists if nothing goes wrong'];
  const failure = { steps: story.lines, wrong, failed: 2, runs: 2, output: [] };
  const tested = { faults: [fault], isHit: true, steps: story.lines, failure };
  const report = programReport([tested], 3, (faults) => `again --only '${faults}'`);
  expect(report).toMatchObject({ ok: false, hit: 1, points: 1, omitted: 3 });
  expect(report.text).toBe(`\
The program does not survive: crash after create secrets default/volume in step 1
       you created sites default/shop
    1  create secrets default/volume: 409 Conflict (2 times)
In the end: secret/volume is missing; it exists if nothing goes wrong
This happened in 2 of 2 runs. Again: again --only 'crash after create secrets default/volume in step 1'
1 of 1 faults happened, 3 were left out.`);
  const once = { ...tested, failure: { ...failure, failed: 1, runs: 3 } };
  expect(programReport([once], 0, String)).toMatchObject({ ok: true, failures: [], unsteady: [{ failed: 1 }] });
});
