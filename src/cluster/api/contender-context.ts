/**
 * Lets the user's program run `Contender`, the code with which actors compete for locks and elections. It builds the
 * context that this code expects from an actor. Requests, streams and timers go through the program's client, so they
 * are held while a fault pauses that client, and time out while it is partitioned.
 */
import { defer, Observable, type SchedulerLike } from 'rxjs';
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { ScheduledAction, type Timers } from '../../runtime/actor/actor-scheduler.ts';
import type { AskOutcome, Flow, FlowStep } from '../../runtime/actor/flow.ts';
import { type AnyProtocol, actorAt } from '../../runtime/actor/protocol.ts';
import { invalidRequest } from '../../store/client/store-request-error.ts';
import type { ContenderContext } from '../../store/coordination/hedged-requests.ts';
import type { StoreRef } from '../../store/protocol/store.ts';
import { requestProblem } from '../../store/replica/request-shape.ts';
import type { StoreReply, StoreRequest } from '../../store/replica/store-request.ts';
import type { ProgramClient } from './program-client.ts';

/** The shortest interval at which a timer checks the cluster's clock while that clock is paused. */
const standstillRecheckMs = 10;

export function contenderContext(client: ProgramClient): ContenderContext {
  const { bridge, fabric } = client.parts;
  const timers = timersOf(client);
  const scheduler: SchedulerLike = {
    now: () => fabric.monotonicMs(),
    schedule: <State>(work: ConstructorParameters<typeof ScheduledAction<State>>[1], delayMs = 0, state?: State) =>
      new ScheduledAction(timers, work).schedule(state, delayMs),
  };
  return {
    scheduler,
    now: () => ({ monotonicMs: fabric.monotonicMs() as MonotonicMs, wallMs: fabric.wallMs() }),
    run$: (flow) => defer(() => results$(client, flow())),
    stream$: <Item>({ to, body }: Parameters<ContenderContext['stream$']>[0]) =>
      bridge.stream(actorAt<AnyProtocol>(to), body as { type: string; request: unknown }) as Observable<Item>,
  };
}

/**
 * Leases do not expire while the whole cluster is paused, so these timers follow the cluster's clock, and not that of
 * the machine.
 */
function timersOf(client: ProgramClient): Timers {
  const { fabric } = client.parts;
  return {
    add(work, delayMs) {
      const dueMs = fabric.monotonicMs() + delayMs;
      const fire = (): void => {
        const remainingMs = dueMs - fabric.monotonicMs();
        if (remainingMs >= 1) cancel = fabric.after(Math.max(remainingMs, standstillRecheckMs), fire);
        else void client.whenRunning().then(work);
      };
      let cancel = fabric.after(delayMs, fire);
      return () => cancel();
    },
  };
}

function results$<Result>(client: ProgramClient, flow: Flow<Result>): Observable<Result> {
  return new Observable((subscriber) => {
    const resume = (outcome?: unknown): void => {
      if (subscriber.closed) return;
      client.store.refreshReplicas();
      const next = flow.next(outcome);
      if (next.done !== true) return void ask(client, next.value).then(resume).catch(fail);
      subscriber.next(next.value);
      subscriber.complete();
    };
    const fail = (error: unknown): void => subscriber.error(error);
    resume();
  });
}

async function ask(client: ProgramClient, step: FlowStep): Promise<AskOutcome<StoreReply>> {
  assert(step.type === 'ask', 'a contender with a fixed TTL only sends requests', { type: step.type });
  const body = step.body as { readonly type: 'request'; readonly request: StoreRequest };
  const problem = requestProblem(body.request);
  if (problem !== null) throw invalidRequest(problem);
  return client.parts.bridge.ask(step.to as StoreRef, body, step.timeoutMs);
}
