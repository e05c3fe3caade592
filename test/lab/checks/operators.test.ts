/**
 * The operators of invariants as tables. Each row has a stream. Each of its characters is 1 ms and an item or the end
 * of the watch. The expected violations are marked with `x`.
 */
import { map, Observable, throwError } from 'rxjs';
import { TestScheduler } from 'rxjs/testing';
import { expect, test } from 'vitest';
import {
  always,
  type Breach,
  eventually,
  type Invariant,
  leadsTo,
  never,
} from '../../../src/lab/checks/core/invariants/operators.ts';

type Row = readonly [stream: string, over: string, breaches: string];

const isGood = (item: string): boolean => item === 'g';
const isBad = (item: string): boolean => item === 'b';
const isUpper = (item: string): boolean => item !== item.toLowerCase();
/** `a` is the effect of `A`. */
const follows = (item: string, cause: string): boolean => item === cause.toLowerCase();

const tables: readonly (readonly [string, (stream$: Observable<string>) => Invariant, readonly Row[]])[] = [
  [
    'always',
    (stream$) => always(stream$, isGood),
    [
      ['-g-g-|', '------', '-----|'],
      ['-g-b-g-b|', '---------', '---x---x|'],
      ['-g-b-b', '----x', '---x|'],
      ['-----', '--x', '--|'],
    ],
  ],
  [
    'never',
    (stream$) => never(stream$, isBad),
    [
      ['-g-g-|', '------', '-----|'],
      ['-g-b-g-b|', '---------', '---x---x|'],
      ['-g-b-b', '----x', '---x|'],
    ],
  ],
  [
    'eventually, within 5 ms',
    (stream$) => eventually(stream$, isGood, { within: 5 }),
    [
      ['-b-g-----', '---------', '---|'],
      ['-b-----g-', '---------', '-----(x|)'],
      ['---------', '---------', '-----(x|)'],
      // The watch is over, and the item may still come.
      ['---g-----', '-x-------', '---|'],
      ['---------', '-x-------', '-----(x|)'],
      // Nothing can come any more.
      ['-b|', '---', '--(x|)'],
    ],
  ],
  [
    'leadsTo, within 4 ms',
    (stream$) => leadsTo(stream$, isUpper, follows, { within: '4ms' }),
    [
      ['-x-y-|', '------', '-----|'],
      ['-A-a------|', '-----------', '----------|'],
      ['-A-b------|', '-----------', '-----x----|'],
      // Each cause has its own time and its own effect.
      ['-A-B--a---|', '-----------', '-----x-x--|'],
      ['-A-B-(ba)-|', '-----------', '----------|'],
      ['-AB-a-----|', '-----------', '------x---|'],
      // One effect is enough for two causes.
      ['-AA-a-----|', '-----------', '----------|'],
      // A cause after the end of the watch counts no more, an effect does.
      ['-A-a-A----', '--x-------', '---|'],
      ['-A---------', '--x-------', '-----(x|)'],
      // The stream ends first.
      ['-A-|', '----', '---(x|)'],
    ],
  ],
];

const rows = tables.flatMap(([name, claim, all]) => all.map((row) => [name, ...row, claim] as const));

test.each(rows)('%s: %s, over %s, gives %s', (_name, stream, over, breaches, claim) => {
  const scheduler = new TestScheduler((actual, expected) => expect(actual).toEqual(expected));
  scheduler.run(({ hot, expectObservable }) => {
    const over$ = hot(over).pipe(map(() => undefined));
    const breaches$ = claim(hot(stream))({ scheduler, over$ }).pipe(map(() => 'x'));
    expectObservable(breaches$).toBe(breaches);
  });
});

test('a violation names the item, its position and the reason', () => {
  const breaches = breachesOf((scheduler) => [
    always(new Observable<string>((subscriber) => ['g', 'b'].forEach((item) => subscriber.next(item))), isGood),
    scheduler,
  ]);
  expect(breaches).toEqual([{ item: 'b', number: 2, reason: 'the predicate of always() returned false' }]);
});

test('a failing stream and a throwing predicate violate the invariant', () => {
  const failing = throwError(() => new Error('gone'));
  expect(breachesOf((scheduler) => [never(failing, isBad), scheduler])).toMatchObject([
    { reason: 'its stream or predicate failed: Error: gone' },
  ]);
});

test('an invalid deadline is refused at once', () => {
  expect(() => eventually(new Observable<string>(), isGood, { within: 'soon' })).toThrow('not soon');
});

function breachesOf(make: (scheduler: TestScheduler) => readonly [Invariant, TestScheduler]): Breach[] {
  const [invariant, scheduler] = make(new TestScheduler(() => {}));
  const breaches: Breach[] = [];
  invariant({ scheduler, over$: new Observable() }).subscribe((breach) => breaches.push(breach));
  return breaches;
}
