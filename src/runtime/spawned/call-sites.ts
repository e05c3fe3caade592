/**
 * Remembers which line of the user's code has caused a request, for the trace of a simulated run. Only the lab sets a
 * tracer, and only while it records a run.
 */
import { defer, Observable } from 'rxjs';
import type { StreamContext } from '../actor/actor.ts';
import type { Flow } from '../actor/flow.ts';

export interface CallTracer {
  /** Returns the line of the user's code that is on the stack. */
  caller(): string | undefined;
  /** Returns the line of the `within` from which this code was started, also across an `await`. */
  current(): string | undefined;
  within<T>(line: string | undefined, run: () => T): T;
}

let tracer: CallTracer | null = null;
const lines = new WeakMap<object, string>();

export function setCallTracer(next: CallTracer | null): void {
  tracer = next;
}

/** Runs a public call. Its requests get the line of its caller, and so do those of an Observable that it returns. */
export function traced<T>(call: () => T): T {
  if (tracer === null) return call();
  const { caller, current, within } = tracer;
  const line = caller() ?? current();
  const result = within(line, call);
  if (!(result instanceof Observable)) return result;
  return new Observable((subscriber) => within(line, () => result.subscribe(subscriber))) as T;
}

/**
 * Runs shared work that the current call merely happens to start, so that its requests are not attributed to that call.
 */
export function untraced<T>(work: () => T): T {
  return tracer === null ? work() : tracer.within(undefined, work);
}

export function currentCallSite(): string | undefined {
  return tracer?.current();
}

/** Notes that the current call sends a message with this body, and returns the body. */
export function markCallSite<Body extends object>(body: Body, line = currentCallSite()): Body {
  if (line !== undefined) lines.set(body, line);
  return body;
}

/** Returns the line that has sent a message, such as `worker.ts:12`. */
export function callSiteOf(body: object): string | undefined {
  return lines.get(body);
}

/** Returns the context of an actor whose flows and streams mark their requests. */
export function tracedContext<Args>(context: StreamContext<Args>): StreamContext<Args> {
  if (tracer === null) return context;
  return {
    ...context,
    run$: (flow) => context.run$(() => marking(flow(), currentCallSite())),
    stream$: (source) => defer(() => context.stream$({ ...source, body: markCallSite(source.body) })),
  };
}

function marking<Result>(flow: Flow<Result>, line: string | undefined): Flow<Result> {
  const resume = flow.next.bind(flow);
  flow.next = (...input) => {
    const next = resume(...input);
    if (next.done !== true && next.value.type === 'ask') markCallSite(next.value.body, line);
    return next;
  };
  return flow;
}
