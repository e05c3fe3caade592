/**
 * The kubelet actor. It passes all new information to the pure Kubelet (src/node/kubelet), which makes the decisions.
 * At the end of a turn, this actor performs the resulting work:
 *
 *   learnt$    new information: changes of its pods, its Node and the objects that pods refer to (api-changes.ts),
 *              changes of containers (runtime-connection.ts), and time
 *   work$      requests to the container runtime, and writes to the API: statuses, tokens, mirror pods and events
 *              (api-writes.ts)
 *   served$    answers to the API servers: logs and sessions (relays.ts), usage and pages (answers.ts)
 *
 * node-registration.ts maintains the Node object and its Lease. stage-player.ts runs the stages of pods without
 * containers.
 */
import { filter, ignoreElements, map, merge, mergeMap, type Observable, share, tap } from 'rxjs';
import { Alarm } from '../../src/kubernetes/informers/alarm.ts';
import { eachOf } from '../../src/kubernetes/informers/operators.ts';
import type { KubeletArgs } from '../../src/kubernetes/protocol/args/kubelet.ts';
import type { KubeletProtocol } from '../../src/kubernetes/protocol/kubelet.ts';
import type { KubeletWork } from '../../src/node/kubelet/context/kubelet-work.ts';
import type { Actor } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Input } from '../../src/runtime/actor/input.ts';
import { stopsAtOnce, tells } from '../../src/runtime/actor/inputs.ts';
import { answers, publishes } from '../../src/runtime/actor/serving.ts';
import { type KubeletParts, makeParts } from './kubelet-parts.ts';
import { keepNode$ } from './node-registration.ts';
import type { NeedChange } from './object-watches.ts';

export const kubeletActor: Actor<KubeletArgs, KubeletProtocol> = (inputs$, context) => {
  const parts = makeParts(context);
  const { api, kubelet, runtime, apiChanges, stages, events, complaints } = parts;
  const { now, turnEnds$, scheduler } = context;
  const alarm = new Alarm(scheduler);
  /**
   * Emits at the end of each turn with new information for the kubelet, so that the results of all inputs are handled
   * together. A heartbeat contains no new information.
   */
  const synced$ = turnEnds$.pipe(
    filter(() => kubelet.hasLearnt),
    share(),
  );
  const work$ = synced$.pipe(
    tap(() => alarm.set(kubelet.nextAtMs())),
    map(() => kubelet.takeWork()),
    filter(isAny),
    share(),
  );

  const wakes$ = alarm.rings$.pipe(tap(() => kubelet.wake(now())));
  const shutDowns$ = tells(inputs$, 'shutDown').pipe(tap((plan) => kubelet.shutDown(plan, now())));
  const apiChanges$ = apiChanges.learnt$(work$.pipe(eachOf(needChangesOf)), synced$);
  const learnt$ = merge(apiChanges$, runtime.changes$, wakes$, shutDowns$);

  const pulls$ = work$.pipe(filter(({ hasPulled }) => hasPulled));
  const kept$ = keepNode$({ ...parts, synced$, pulls$, takenForDead$: apiChanges.takenForDead$ }, context);
  const silent$ = merge(learnt$, kept$, stages.plays$, events.writes$).pipe(ignoreElements());
  return merge(
    api.upkeep$,
    complaints,
    silent$,
    carriedOut$(work$, parts),
    served$(inputs$, parts),
    stopsAtOnce(inputs$),
  );
};

/** Returns whether there is work. Most turns lead to none. */
function isAny(work: KubeletWork): boolean {
  const { calls, tokens, opened, closed, events, changed, wantsList, hasPulled, wantsMirrors } = work;
  const count = calls.length + tokens.length + opened.length + closed.length + events.length + changed.size;
  return count > 0 || wantsList || hasPulled || wantsMirrors;
}

/** Performs the work that the kubelet has decided. */
function carriedOut$(work$: Observable<KubeletWork>, { runtime, writes, events }: KubeletParts): Observable<Effect> {
  const calls$ = work$.pipe(
    eachOf(({ calls }) => calls),
    mergeMap((call) => runtime.call$(call)),
  );
  const tokens$ = work$.pipe(
    eachOf(({ tokens }) => tokens),
    mergeMap((request) => writes.token$(request)),
  );
  const changedPods$ = work$.pipe(eachOf(({ changed }) => changed));
  const mirrors$ = writes.mirrors$(work$.pipe(filter(({ wantsMirrors }) => wantsMirrors)));
  const records$ = work$.pipe(
    tap(({ wantsList, events: occurrences }) => {
      if (wantsList) runtime.list();
      for (const { pod, event } of occurrences) events.record(pod, event);
    }),
  );
  return merge(merge(calls$, tokens$, mirrors$, records$).pipe(ignoreElements()), writes.statuses$(changedPods$));
}

function needChangesOf({ opened, closed }: KubeletWork): readonly NeedChange[] {
  return [...closed.map((need) => ({ need, isWanted: false })), ...opened.map((need) => ({ need, isWanted: true }))];
}

/** Answers the requests of the API servers. */
function served$(
  inputs$: Observable<Input<KubeletProtocol>>,
  { relays, answers: node }: KubeletParts,
): Observable<Effect> {
  return merge(
    publishes(inputs$, 'logs', (subscription) => relays.logs$(subscription)),
    publishes(inputs$, 'session', (subscription) => relays.session$(subscription)),
    answers(inputs$, 'sendInput', (input) => relays.input$(input)),
    tells(inputs$, 'resizeSession').pipe(mergeMap((size) => relays.resize(size))),
    answers(inputs$, 'summary', (_request, timeoutMs) => node.usage$(timeoutMs)),
    answers(inputs$, 'page', (page, timeoutMs) => node.page$(page, timeoutMs)),
  );
}
