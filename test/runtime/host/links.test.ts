/** The open asks and streams of an actor, as Observables for the client (links) and for the server (serving). */
import {
  catchError,
  concat,
  concatMap,
  EMPTY,
  finalize,
  from,
  map,
  merge,
  mergeMap,
  NEVER,
  type Observable,
  of,
  Subject,
  switchMap,
  takeUntil,
  throwError,
  timer,
} from 'rxjs';
import { expect, test } from 'vitest';
import type { Actor, StreamContext } from '../../../src/runtime/actor/actor.ts';
import { AskFailedError, StreamEndedError } from '../../../src/runtime/actor/failure.ts';
import { sleep } from '../../../src/runtime/actor/flow.ts';
import { ofType } from '../../../src/runtime/actor/inputs.ts';
import { defineRole } from '../../../src/runtime/actor/role.ts';
import { publishes, replies } from '../../../src/runtime/actor/serving.ts';
import type { ActorFault } from '../../../src/runtime/host/host-world.ts';
import { Universe } from '../../../src/runtime/sim/universe.ts';

interface CountProtocol {
  readonly tells: object;
  readonly asks: {
    readonly double: { readonly request: number; readonly reply: number };
    readonly never: { readonly request: null; readonly reply: number };
  };
  readonly streams: {
    /** Counts up to `request`; refuses negative numbers. */
    readonly count: { readonly request: number; readonly item: number };
  };
}

interface Pair {
  readonly universe: Universe;
  readonly seen: string[];
  readonly faults: ActorFault[];
}

const server = 's/server';
const count = (request: number): { type: string; request: number } => ({ type: 'count', request });

/** `client` lives on one thread, a server of numbers on another. What `client` returns is seen. */
function run(client: (context: StreamContext) => Observable<unknown>): Pair {
  const universe = new Universe({ seed: 1 });
  const pair: Pair = { universe, seen: [], faults: [] };
  universe.onReport = (_thread, event) => {
    if (event.type === 'fault') pair.faults.push(event.fault);
  };
  const numbers: Actor = (inputs$) =>
    merge(
      replies<CountProtocol, 'double'>(inputs$, 'double', (number) => of(2 * number)),
      replies<CountProtocol, 'never'>(inputs$, 'never', () => NEVER.pipe(finalize(() => pair.seen.push('left')))),
      publishes<CountProtocol, 'count'>(inputs$, 'count', ({ request, credit, more$ }) => {
        if (request < 0) return throwError(() => new StreamEndedError(server, 'rejected'));
        let next = 0;
        const upTo = (granted: number): number[] =>
          Array.from({ length: Math.min(granted, request - next) }, () => next++);
        return concat(of(credit), more$).pipe(
          concatMap((granted) => from(upTo(granted))),
          takeUntil(merge(of(credit), more$).pipe(switchMap(() => (next >= request ? of(null) : EMPTY)))),
          finalize(() => pair.seen.push('closed')),
        );
      }),
    );
  const asking: Actor = (_inputs$, context) =>
    client(context).pipe(
      map((value) => {
        pair.seen.push(String(value));
        return [];
      }),
    );
  universe.startThread('s', [defineRole({ name: 'server', actor: numbers })]);
  universe.startThread('c', [defineRole({ name: 'client', actor: asking })]);
  universe.connect('c', ['c/client'], 's', [server]);
  universe.thread('s')?.host.start({ path: server, role: 'server', args: null, incarnation: 1 });
  universe.thread('c')?.host.start({ path: 'c/client', role: 'client', args: null, incarnation: 1 });
  return pair;
}

test('an ask emits its reply, or an error if there is none', () => {
  const { universe, seen } = run(({ ask$ }) =>
    merge(
      ask$({ to: server, body: { type: 'double', request: 21 }, timeoutMs: 100 }),
      ask$({ to: server, body: { type: 'never', request: null }, timeoutMs: 100 }).pipe(
        catchError((error: unknown) => of(error instanceof AskFailedError ? error.failure.code : 'other')),
      ),
    ),
  );
  universe.runFor(50);
  expect(seen).toEqual(['42']);
  universe.runFor(500);
  expect(seen.slice(1).toSorted()).toEqual(['deadlineExceeded', 'left']);
});

test('unsubscribing from an ask cancels it at the receiver', () => {
  const { universe, seen } = run(({ ask$, scheduler }) =>
    ask$({ to: server, body: { type: 'never', request: null }, timeoutMs: 60_000 }).pipe(
      takeUntil(timer(20, scheduler)),
    ),
  );
  universe.runFor(10);
  expect(seen).toEqual([]);
  universe.runFor(50);
  expect(seen).toEqual(['left']);
});

test('stream credit is replenished as items are consumed', () => {
  const { universe, seen } = run(({ stream$ }) => stream$({ to: server, body: count(100), credit: 8 }));
  universe.runFor(2_000);
  expect(seen.filter((value) => value !== 'closed')).toEqual(Array.from({ length: 100 }, (_, index) => `${index}`));
});

test('a subscriber with manual credit receives only what it grants', () => {
  const grants$ = new Subject<number>();
  const { universe, seen } = run(({ stream$, scheduler }) =>
    merge(
      stream$({ to: server, body: count(100), credit: 2, more$: grants$ }),
      timer(100, scheduler).pipe(
        mergeMap(() => {
          grants$.next(3);
          return EMPTY;
        }),
      ),
    ),
  );
  universe.runFor(50);
  expect(seen).toEqual(['0', '1']);
  universe.runFor(500);
  expect(seen).toEqual(['0', '1', '2', '3', '4']);
});

test('an error in the credit source fails the stream', () => {
  const { universe, faults } = run(({ stream$, scheduler }) => {
    const more$ = timer(10, scheduler).pipe(switchMap(() => throwError(() => new Error('no grants'))));
    return stream$({ to: server, body: count(100), credit: 1, more$ });
  });
  universe.runFor(50);
  expect(faults[0]?.error.message).toBe('no grants');
});

test('a stream completes on a normal end, and otherwise fails with the reason', () => {
  const told$ = (source$: Observable<unknown>): Observable<unknown> =>
    concat(source$, of('end')).pipe(
      catchError((error: unknown) => of(error instanceof StreamEndedError ? error.reason : 'other')),
    );
  const refused = run(({ stream$ }) => told$(stream$({ to: server, body: count(-1), credit: 8 })));
  refused.universe.runFor(50);
  expect(refused.seen).toEqual(['rejected']);
  const broken = run(({ stream$ }) => told$(stream$({ to: server, body: count(1_000), credit: 1, more$: NEVER })));
  broken.universe.runFor(50);
  broken.universe.killActor('s', server);
  broken.universe.runFor(50);
  expect(broken.seen).toEqual(['0', 'peerFailed']);
});

test('unsubscribing from a stream ends it at the publisher', () => {
  const { universe, seen } = run(({ stream$, scheduler }) =>
    stream$({ to: server, body: count(100), credit: 1, more$: NEVER }).pipe(takeUntil(timer(20, scheduler))),
  );
  universe.runFor(100);
  expect(seen).toEqual(['0', 'closed']);
});

test("every watcher gets the actor's current status and later changes", () => {
  const { universe, seen } = run(({ watch$, scheduler }) => {
    const status$ = watch$(server).pipe(map(({ status }) => status));
    return merge(status$, timer(20, scheduler).pipe(switchMap(() => status$)));
  });
  universe.runFor(50);
  expect(seen).toEqual(['running', 'running']);
  universe.killActor('s', server);
  universe.runFor(50);
  expect(seen.slice(2)).toEqual(['terminated', 'terminated']);
});

test('a flow emits its return value, or fails with its exception', () => {
  const { universe, seen, faults } = run(({ run$ }) =>
    merge(
      run$(function* () {
        yield* sleep(10);
        return 'slept';
      }),
      run$(function* () {
        yield* sleep(20);
        throw new Error('broken flow');
      }),
    ),
  );
  universe.runFor(25);
  expect(seen).toEqual(['slept']);
  expect(faults.map(({ error }) => error.message)).toEqual(['broken flow']);
});

test('a child runs while it has a subscriber, and receives new args', () => {
  const universe = new Universe({ seed: 1 });
  const seen: string[] = [];
  const child: Actor<string> = (inputs$, { args, args$ }) => {
    seen.push(`born with ${args}`);
    return merge(
      args$.pipe(map((given) => seen.push(given))),
      inputs$.pipe(
        ofType('stop'),
        map(() => seen.push('stopped')),
      ),
    ).pipe(map((): [] => []));
  };
  const parent: Actor = (_inputs$, { child$, scheduler }) => {
    const args$ = concat(of('one'), timer(20, scheduler).pipe(map(() => 'two')), NEVER);
    return child$({ path: 't/parent/child', role: 'child', args$ }).pipe(takeUntil(timer(50, scheduler)));
  };
  universe.startThread('t', [
    defineRole({ name: 'child', actor: child }),
    defineRole({ name: 'parent', actor: parent }),
  ]);
  universe.thread('t')?.host.start({ path: 't/parent', role: 'parent', args: null, incarnation: 1 });
  universe.runFor(200);
  expect(seen).toEqual(['born with one', 'one', 'two', 'stopped']);
});
