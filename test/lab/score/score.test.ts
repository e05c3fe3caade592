/** The report about known bugs, and the places in the code where they are. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { bugNames, hasBug, switchBugs } from '../../../src/base/bugs.ts';
import { scoreReport } from '../../../src/lab/score/core/score-report.ts';

afterEach(() => switchBugs([]));

test('a score is ok if each bug was detected and the control runs are quiet', () => {
  const seen = { seed: 2, by: 'objects', claim: '40 operations are linearizable' };
  const planted = { bug: 'stale-api', seeds: 2, seen } as const;
  const control = { bug: null, seeds: 3, seen: null };
  const { ok, text } = scoreReport([planted, control], []);
  expect(ok).toBe(true);
  expect(text.split('\n').map((line) => line.trim().split(/ {2,}/))).toEqual([
    ['BUG', 'EFFECT', 'DETECTED BY', 'FIRST SEED'],
    ['stale-api', 'an API server serves reads from a stale cache', 'objects', '2'],
    ['none', 'not detected (3 seeds)'],
    [expect.stringMatching(/^Profile: fast\./)],
  ]);
  expect(scoreReport([{ ...planted, seen: null }, control], []).ok).toBe(false);
  const failed = scoreReport([planted, { ...control, seen }], [{ seen, file: 'score-2.json' }]);
  expect(failed.ok).toBe(false);
  expect(failed.text.split('\n').slice(4)).toEqual([
    'VIOLATED  objects: 40 operations are linearizable, without a bug, at seed 2',
    'Run it again: threemaster lab replay score-2.json',
  ]);
});

test('bugs are off until they are switched on', () => {
  expect(bugNames.filter(hasBug)).toEqual([]);
  switchBugs(['no-fence']);
  expect(bugNames.filter(hasBug)).toEqual(['no-fence']);
});

test('each known bug has a place in the code, in a statement with the label BUG', () => {
  const sources = ['src', 'actors'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .map((name) => readFileSync(join(folder, name), 'utf8')),
  );
  const uses = sources.flatMap((text) => text.split('\n')).filter((line) => line.includes("hasBug('"));
  expect(uses.filter((line) => !/^ *BUG: if \(/.test(line))).toEqual([]);
  const used = uses.flatMap((line) => /hasBug\('([a-z-]+)'\)/.exec(line)?.[1] ?? []);
  expect(used.toSorted()).toEqual([...bugNames].toSorted());
});
