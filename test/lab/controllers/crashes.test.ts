/** The possible crashes for the requests of a controller, their notation, and the report of their runs. */
import { expect, test } from 'vitest';
import {
  type CrashPoint,
  crashGrammar,
  crashPoints,
  pointsAfter,
} from '../../../src/lab/controllers/core/crash-point.ts';
import { type CrashRun, crashReport } from '../../../src/lab/controllers/core/crash-report.ts';

const crashPointText = (point: CrashPoint): string => crashGrammar.text([point]);
const parseCrashPoint = (text: string) => crashGrammar.parse(text)[0] as CrashPoint;

const asked = {
  watches: ['pods'],
  requests: ['list', 'update'],
};

test('a read can be cut off or fail, a write can also be done without a reply', () => {
  const texts = crashPoints(asked).map(crashPointText);
  expect(texts).toEqual([
    'late watch 1',
    'crash before request 1',
    'refusal of request 1',
    'crash before request 2',
    'crash after request 2',
    'refusal of request 2',
    'lost answer to request 2',
    'conflict at request 2',
  ]);
  expect(texts.map(parseCrashPoint)).toEqual(crashPoints(asked));
});

test('a read whose reply may lack two changes can be stale in two ways', () => {
  const points = crashPoints({ watches: [], requests: ['get'], behind: [2] });
  const texts = ['crash before request 1', 'refusal of request 1', 'stale answer to request 1 by 1'];
  expect(points.map(crashPointText)).toEqual([...texts, 'stale answer to request 1 by 2']);
  expect(crashGrammar.parse(crashGrammar.text(points))).toEqual(points);
});

test('the second fault follows the first, also after a restart', () => {
  const plain = { watches: ['pods'], requests: ['list', 'update'] };
  const crashed = { watches: ['pods', 'pods'], requests: ['list', 'update', 'list'] };
  const after = (text: string, asked = crashed) =>
    pointsAfter([parseCrashPoint(text)], plain, asked).map(crashPointText);
  expect(after('crash after request 2')).toEqual(['late watch 2', 'crash before request 3', 'refusal of request 3']);
  expect(after('late watch 1', plain)).toHaveLength(7);
  expect(after('late watch 1', plain)).not.toContain('late watch 1');
});

test.each([
  '',
  'crash',
  'stale answer to request 1',
  'refusal of request 1 by 1',
  'crash after request',
  'crash after request 0',
  'crash after request 1.5',
  'request 1',
])('%j names no point', (text) => {
  expect(() => parseCrashPoint(text)).toThrow("use one of 'crash before request 1 for 3000ms'");
});

function runOf(text: string | null, wrong: string | null, isHit = true): CrashRun {
  const points = text === null ? [] : crashGrammar.parse(text);
  return { point: points[0] ?? null, points, isHit, steps: ['  1  create pods default/web'], wrong };
}

test('a report shows the earliest failure, and names the others', () => {
  const report = crashReport(
    [
      runOf(null, null),
      runOf('refusal of request 3', 'two pods'),
      runOf('crash after request 1', 'no pod'),
      runOf('crash before request 4', null, false),
    ],
    7,
  );
  expect(report).toMatchObject({ ok: false, hit: 2, points: 3 });
  expect(report.text).toBe(
    [
      'The controller does not survive: crash after request 1',
      '    1  create pods default/web',
      'Final state: no pod',
      "Run it again: exploreCrashes({ ..., only: 'crash after request 1' })",
      'It does not survive these either:',
      '  refusal of request 3: two pods',
      'These faults were tried, but did not occur:',
      '  crash before request 4',
      'Seed 7.',
      '2 of 3 faults happened.',
    ].join('\n'),
  );
});

test('a report shows the earliest failing pair of faults, and what was skipped', () => {
  const runs = [
    runOf(null, null),
    runOf('refusal of request 1, then refusal of request 5', 'no pod'),
    runOf('crash before request 2, then refusal of request 3', 'two pods'),
  ];
  const { text, omitted } = crashReport(runs, 1, 40);
  expect(text).toMatch(/^The controller does not survive: crash before request 2, then refusal of request 3\n/);
  expect(text).toContain("only: 'crash before request 2, then refusal of request 3'");
  expect(text).toMatch(/2 of 2 faults happened, 40 were skipped.$/);
  expect(omitted).toBe(40);
});

test('a controller that fails without any fault is reported separately', () => {
  expect(crashReport([runOf(null, 'no pod')], 1).text).toMatch(/^The controller fails even without faults:/);
  expect(crashReport([runOf(null, null)], 1)).toMatchObject({ ok: false, outcome: 'unknown' });
});
