/** An actor that logs without a pause. */
import { map, mergeMap, range } from 'rxjs';
import { expect, test } from 'vitest';
import { Pipeline } from '../../../src/runtime/actor/pipeline.ts';

test('the log entries of one step are limited, and the last one says how many were dropped', () => {
  const lines$ = range(10_005).pipe(map(() => ({ type: 'log', level: 'info', message: 'line' })));
  const stamp = { monotonicMs: 0, wallMs: 0 };
  const pipeline = new Pipeline((inputs$) => inputs$.pipe(mergeMap(() => lines$)) as never, null, stamp as never);
  for (let step = 0; step < 2; step += 1) {
    const effects = pipeline.feed({ type: 'started', ...stamp } as never);
    expect([effects.length, effects.at(-1)]).toMatchObject([10_001, { level: 'warn', fields: { dropped: 5 } }]);
  }
});
