/** The faults that the search draws among the actors of a test, and their names in a report. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import { peerGroups } from '../../../src/lab/fuzz/core/actor-faults.ts';
import { placeOf } from '../../../src/lab/fuzz/core/places.ts';
import { planText } from '../../../src/lab/fuzz/core/plan-text.ts';
import { fuzzReport } from '../../../src/lab/fuzz/core/report.ts';
import { generatorOf } from '../../../src/lab/fuzz/setups.ts';

function tell(from: string, to: string) {
  return placeOf('tell', 'any actor sends tell beat', {
    senders: [`actor ${from}`],
    members: [`actor ${to}`],
    count: 9,
  });
}

/** Returns the plans of a search, one per line, with `x` for each actor. */
function plansOf(actors: readonly string[], options = {}): string {
  const own = { kubernetes: false, workloads: [async () => {}], ...options };
  const generator = generatorOf(own, { module: null, options: {} }, new Random(1));
  const seen = { places: [tell(actors[0], actors.at(-1))], ttlsMs: [] };
  const feedback = { messages: 1, newPoints: 0, hasFailed: false, injectionPoints: [], clients: [] };
  const plans = Array.from({ length: 300 }, () => {
    const trial = generator.next();
    generator.learn(trial, { ...feedback, actors, seen });
    if (trial.steps.length > 0) parseFaultPlan({ steps: trial.steps });
    return planText(trial);
  });
  return plans.join('\n').replace(/actor n\d/g, 'x');
}

test('five actors get each standard partition, in sequences and with other faults', () => {
  const plans = plansOf(['n0', 'n1', 'n2', 'n3', 'n4']);
  for (const sides of ['x | x, x, x, x', 'x, x | x, x, x', 'x, x | x, x', 'one-way from x, x, x, x to x'])
    expect(plans).toContain(`partition ${sides} for`);
  for (const fault of [
    'kill x',
    'duplicate that request',
    'reorder [^,]* messages (between|from|to and from) every actor',
    'skewClock x',
  ])
    expect(plans).toMatch(new RegExp(`${fault}.*partition.*partition`));
});

test('a share of the messages is duplicated only among store replicas', () => {
  const shares = plansOf(['n0', 'n1'], { masters: 3 }).match(/duplicate [^,\n]* messages [^,\n]*/g) ?? [];
  expect(shares).not.toEqual([]);
  for (const step of shares) expect(step).toMatch(/(and|to) every master\/store/);
});

test('a single actor gets a skewed clock', () => {
  expect(plansOf(['n0'])).toContain('skewClock x');
});

test('excluded faults are never drawn, and an unknown one is refused', () => {
  expect(plansOf(['n0', 'n1'], { excludeFaults: ['duplicate', 'kill'] })).not.toMatch(/duplicate|kill/);
  expect(() => plansOf(['n0'], { excludeFaults: ['duplicates'] })).toThrow(/excludeFaults/);
});

test('children that talk to each other are peers', () => {
  expect(peerGroups(['a'], [tell('a/b', 'a/c'), tell('a', 'a/d')])).toEqual([['actor a/b', 'actor a/c']]);
});

test('a failure that needs duplicates says how to exclude them, and shortens a long error', () => {
  const placed = { steps: [{ duplicate: 'every actor', chance: 1, for: '1s' }] };
  const found = { claim: 'a', runs: 1, firstRun: 1, story: [], placed, error: 'line\n'.repeat(50), file: 'a.json' };
  const { text } = fuzzReport([found], [], { seconds: 1, threads: 1, runs: 1 }, { warnings: [] });
  expect(text).toMatch(/41 lines of the error omitted[^]*at-most-once delivery, set excludeFaults: \['duplicate'\]/);
});
