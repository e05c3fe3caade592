/**
 * The kubelet actor. It passes all new information to the pure Kubelet (src/node/kubelet), which makes the decisions.
 * At the end of a turn, this actor performs the resulting work:
 *
 *   learnt$    new information: changes of its pods, its Node and the objects that pods refer to (api-changes.ts),
 *              changes of containers (runtime-connection.ts), and time
 *   work$      requests to the container runtime, and writes to the API: statuses, tokens, mirror pods and events
 *              (api-writes.ts)
 *   served$    replies to the API servers: logs and sessions (relays.ts), usage and pages (replies.ts)
 *
 * node-registration.ts maintains the Node object and its Lease. stage-player.ts runs the stages of pods without
 * containers.
 */
import { EMPTY, filter, ignoreElements, merge, mergeMap, type Observable, tap } from 'rxjs';
import type { KubeletArgs } from '../../src/cluster/actor-args/kubelet.ts';
import { objectKey } from '../../src/kubernetes/api/object-meta.ts';
import { Alarm } from '../../src/kubernetes/informers/alarm.ts';
import { onDemand, silently } from '../../src/kubernetes/informers/operators.ts';
import { exceptionEvent, exceptionLog } from '../../src/kubernetes/protocol/contained-exception.ts';
import type { KubeletProtocol } from '../../src/kubernetes/protocol/kubelet.ts';
import { probeChangeMessage } from '../../src/kubernetes/protocol/probe-change.ts';
import type { KubeletWork } from '../../src/node/kubelet/context/kubelet-work.ts';
import type { Actor } from '../../src/runtime/actor/actor.ts';
import { type StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Input } from '../../src/runtime/actor/input.ts';
import { stopsAtOnce, tells } from '../../src/runtime/actor/inputs.ts';
import { publishes, replies } from '../../src/runtime/actor/serving.ts';
import { type KubeletParts, makeParts } from './kubelet-parts.ts';
import { NodeRegistration } from './node-registration.ts';

export const kubeletActor: Actor<KubeletArgs, KubeletProtocol> = (inputs$, context) => {
  const parts = makeParts(context);
  const { api, kubelet, runtime, apiChanges, stages, events, problems } = parts;
  const { now, turnEnds$, scheduler } = context;
  const alarm = new Alarm(scheduler);
  const registration = new NodeRegistration(parts, context);
  // The results of all inputs of a turn are handled together. A heartbeat contains no new information.
  const work$ = turnEnds$.pipe(
    filter(() => kubelet.hasLearnt),
    mergeMap(() => {
      alarm.set(kubelet.nextAtMs());
      const work = kubelet.takeWork();
      registration.update(work);
      apiChanges.update(work);
      return isAny(work) ? carryOut$(work, parts) : EMPTY;
    }),
  );
  const wakes$ = alarm.rings$.pipe(tap(() => kubelet.wake(now())));
  const learnt$ = silently(
    apiChanges.learnt$(() => registration.reportStatus()),
    runtime.changes$,
    wakes$,
  );
  const asked$ = inputs$.pipe(onDemand(isRequest, (all$) => served$(all$, parts, context)));
  return merge(
    silently(api.upkeep$, learnt$, registration.kept$, stages.plays$, events.writes$),
    problems,
    work$,
    asked$,
    stopsAtOnce(inputs$),
  );
};

function isRequest({ type }: Input<KubeletProtocol>): boolean {
  return type === 'ask' || type === 'tell' || type === 'subscribed';
}

/** Returns whether there is work. Most turns lead to none. */
function isAny(work: KubeletWork): boolean {
  const { calls, tokens, events, exceptions, probes, changed, wantsList, wantsMirrors } = work;
  const count = calls.length + tokens.length + events.length + exceptions.length + probes.length + changed.size;
  return count > 0 || wantsList || wantsMirrors;
}

/** Performs the work that the kubelet has decided. */
function carryOut$(work: KubeletWork, { runtime, writes, events }: KubeletParts): Observable<Effect> {
  const tasks = [
    ...work.calls.map((call) => runtime.call$(call)),
    ...work.tokens.map((request) => writes.token$(request)),
    ...(work.wantsMirrors ? [writes.mirrors$()] : []),
  ];
  if (work.wantsList) runtime.list();
  for (const { pod, event } of work.events) events.record(pod, event);
  for (const { pod, error } of work.exceptions) events.record(pod, exceptionEvent('kubelet', error));
  const logs = [
    ...work.exceptions.map(({ pod, error }) => exceptionLog(objectKey(pod), error)),
    ...work.probes.map((fields): Effect => ({ type: 'log', level: 'debug', message: probeChangeMessage, fields })),
  ];
  return merge(logs, ...tasks.map(ignoreElements()), ...Array.from(work.changed, (uid) => writes.status$(uid)));
}

/** Responds to the requests of the API servers. */
function served$(
  inputs$: Observable<Input<KubeletProtocol>>,
  { kubelet, relays, nodeReplies: node }: KubeletParts,
  { now }: StreamContext,
): Observable<Effect> {
  return merge(
    silently(tells(inputs$, 'shutDown').pipe(tap((plan) => kubelet.shutDown(plan, now())))),
    publishes(inputs$, 'logs', (subscription) => relays.logs$(subscription)),
    publishes(inputs$, 'session', (subscription) => relays.session$(subscription)),
    replies(inputs$, 'sendInput', (input) => relays.input$(input)),
    tells(inputs$, 'resizeSession').pipe(mergeMap((size) => relays.resize(size))),
    replies(inputs$, 'summary', (_request, timeoutMs) => node.usage$(timeoutMs)),
    replies(inputs$, 'page', (page, timeoutMs) => node.page$(page, timeoutMs)),
  );
}
