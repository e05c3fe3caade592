/**
 * Goal: the store and whole clusters keep their guarantees under faults. Method: the corpus of each scenario. A change
 * of behaviour can lead a seed past its marks. Further seeds then run, so an outdated corpus costs only time.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { chooseSeeds, corpusFile } from '../scenarios/corpus.ts';
import { scenarios, storeScenario } from '../scenarios/scenarios.ts';
import { runSeeds, spareSeedRange } from '../scenarios/seeds.ts';

const corpus: Readonly<Record<string, readonly number[]>> = JSON.parse(readFileSync(corpusFile, 'utf8'));

test.for([...scenarios])(
  '%s keeps its invariants under faults, and reaches its marks',
  { timeout: 1_200_000 },
  async ([name, scenario]) => {
    const seeds = corpus[name] ?? [];
    const spareSeeds = spareSeedRange(scenario, 1).filter((seed) => !seeds.includes(seed));
    const summary = await runSeeds(scenario, { seeds, spareSeeds });
    expect(summary.describeFailures()).toEqual([]);
    expect(summary.missing(scenario.expectedMarks)).toEqual([]);
    if (summary.seeds > seeds.length) console.warn(`The corpus of ${name} is outdated: run "npm run sim -- corpus".`);
  },
);

test('spare seeds run only while a mark is missing', async () => {
  const seeds = { seeds: [], spareSeeds: [1, 2] };
  expect((await runSeeds({ ...storeScenario, expectedMarks: ['stopped'] }, seeds)).seeds).toBe(1);
  const summary = await runSeeds({ ...storeScenario, expectedMarks: ['never'] }, seeds);
  expect([summary.seeds, summary.missing(['stopped', 'never'])]).toEqual([2, ['never']]);
});

test('the corpus has cheap seeds, and none without a new mark', () => {
  const candidates = [
    { seed: 1, steps: 100, marks: { a: 1, b: 1, c: 1 } },
    { seed: 2, steps: 10, marks: { a: 9 } },
    { seed: 3, steps: 10, marks: { a: 1, b: 1 } },
    { seed: 4, steps: 20, marks: { c: 1 } },
  ];
  expect(chooseSeeds(candidates, ['a', 'b', 'c', 'never'])).toEqual([3, 4]);
});
