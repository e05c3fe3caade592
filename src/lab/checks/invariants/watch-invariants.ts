/** Watches invariants about a running cluster, and reports violations. */

import { EMPTY, lastValueFrom, map, merge, type Observable, ReplaySubject, Subject, take, toArray } from 'rxjs';
import { callback, recordOf } from '../../../base/argument-checks.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { ObservedMessage } from '../../../cluster/events.ts';
import { redacted, redactSecret } from '../../../kubernetes/api/redaction.ts';
import { operationName } from '../../../runtime/host/delivery/sent-message.ts';
import { checkArguments, runningCluster } from '../../common/argument-checks.ts';
import { type Breach, type Invariant, predicateReasons, type Unused } from '../core/invariants/operators.ts';
import { schedulerOf } from './clock.ts';
import { feedsCaughtUp } from './feed.ts';
import type { ObjectsSeen } from './streams.ts';

export interface Violation extends Breach {
  /** The name of the invariant. */
  readonly invariant: string;
  /** In cluster time; see `cluster.nowMs`. */
  readonly atMs: number;
  /** The seed that reproduces the violation in a simulated cluster. Null on real threads. */
  readonly seed: number | null;
  /** A human-readable description of the violation. */
  readonly text: string;
}

export interface InvariantWatch {
  /** Emits the past violations, then each new one. Completes when the watch ends. */
  readonly violations$: Observable<Violation>;
  /**
   * Ends the watch. Resolves with all violations once everything that was committed before the call has been checked,
   * and all expected items have arrived or timed out.
   */
  violations(): Promise<readonly Violation[]>;
  /** After its end, the invariants that had nothing to judge. @internal */
  readonly unused: ReadonlyMap<string, Unused>;
}

/** The number of reported violations for one claim. */
const violationsMax = 100;

/**
 * Starts watching invariants. The keys of `invariants` are their names.
 * @example const violations = await watchInvariants(cluster, builtInInvariants(cluster)).violations();
 */
export function watchInvariants(cluster: Cluster, invariants: Readonly<Record<string, Invariant>>): InvariantWatch {
  checkArguments({
    cluster: [cluster, runningCluster],
    invariants: [invariants, recordOf(callback, 'invariants by name')],
  });
  const { clock, options } = cluster.inspection;
  const over$ = new Subject<void>();
  const context = { scheduler: schedulerOf(cluster), over$ };
  const found$ = new ReplaySubject<Violation>();
  const unused = new Map<string, Unused>();
  const watched = Object.entries(invariants).map(([invariant, claim]) =>
    claim({ ...context, onUnused: (why) => unused.set(invariant, why) }).pipe(
      take(violationsMax),
      map((breach) => violationOf(invariant, breach, cluster.nowMs(), options.simulatedSeed)),
    ),
  );
  merge(EMPTY, ...watched).subscribe(found$);
  const violations = async (): Promise<readonly Violation[]> => {
    await feedsCaughtUp(cluster);
    over$.next();
    return clock.drive(lastValueFrom(found$.pipe(toArray())));
  };
  let ending: Promise<readonly Violation[]> | undefined;
  return {
    unused,
    violations$: found$.asObservable(),
    violations: () => {
      ending ??= violations();
      return ending;
    },
  };
}

function violationOf(invariant: string, breach: Breach, atMs: number, seed: number | null): Violation {
  const { item, number, reason } = breach;
  const when = `at ${atMs.toFixed(1)} ms${seed === null ? '' : ` (seed ${seed})`}`;
  const isOfPredicate = reason === predicateReasons.always || reason === predicateReasons.never;
  const how = isOfPredicate
    ? `by ${describe(item)} ${when}.`
    : `${when}: ${reason}.${number === 0 ? '' : ` Stream item ${number}: ${describe(item)}`}`;
  return { ...breach, invariant, atMs, seed, text: `Invariant "${invariant}" was violated ${how}` };
}

const describedMax = 300;

function describe(item: unknown): string {
  if (isMessage(item))
    return `a message from ${item.from} to ${item.to}: ${operationName(item.operation)} ${item.body}`.trimEnd();
  if (isObjectSeen(item)) {
    const { namespace = '', name = '' } = item.object.metadata;
    const reference = `${item.object.kind?.toLowerCase() ?? 'object'}/${name}`;
    const label = namespace === '' || namespace === 'default' ? '' : ` in namespace ${namespace}`;
    return `${reference}${label} (${item.type === 'put' ? 'written' : 'deleted'} at revision ${item.revision})`;
  }
  const text = JSON.stringify(item, withoutSecrets) ?? String(item);
  return text.length > describedMax ? `${text.slice(0, describedMax)}…` : text;
}

/** Replaces the values of Secrets, also where they are the value of a key in the store. */
function withoutSecrets(_name: string, value: unknown): unknown {
  const { key } = (value ?? {}) as { readonly key?: unknown };
  return typeof key === 'string' && key.startsWith('/registry/secrets/')
    ? { key, value: redacted }
    : redactSecret(value);
}

function isMessage(item: unknown): item is ObservedMessage {
  return typeof item === 'object' && item !== null && 'from' in item && 'to' in item && 'operation' in item;
}

function isObjectSeen(item: unknown): item is ObjectsSeen {
  return typeof item === 'object' && item !== null && 'object' in item && 'all' in item;
}
