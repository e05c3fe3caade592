/** Describes the requests of clients, actors and pods for the rules, which know none of them. */

import { groupBy } from '../../../base/group-by.ts';
import type { FaultTrigger } from '../../../cluster/faults/core/plan.ts';
import { memberOf } from '../../../runtime/actor/address.ts';
import { isServerRead } from '../../../simulated-pods/servers/catalog.ts';
import { isActor, ofAnySender, roleOf, type UserRequest } from './request-log.ts';
import type { Services } from './service-log.ts';

/** The requests of a run that fire the same trigger, and what can happen to them. */
export interface RequestKind {
  readonly when: FaultTrigger;
  readonly count: number;
  /** Present if its receivers only have their names in runs with this seed, as pods do. */
  readonly seed?: number;
  /** The usual time until a request has been handled. */
  readonly replyMs: number;
  /** The time after which nearly all have been. */
  readonly slowReplyMs?: number;
  /** The longest TTL of what its senders hold, or 0. */
  readonly ttlMs: number;
  readonly isRead: boolean;
  readonly canKillSender: boolean;
  readonly canDuplicate: boolean;
  /** Its sender learns of a loss, and may send it again to a receiver that has restarted. */
  readonly hasConnection?: boolean;
  /** A system call of its receivers, which can only be held while they are killed. */
  readonly isFileOperation?: boolean;
  /** The receiver and its replicas, if they are under test. */
  readonly receivers: readonly string[];
  /** The nodes of the receivers. A kill of these also loses their unsynced data. */
  readonly machines?: readonly string[];
  /** The target from which a sender is cut off, or null for everything. */
  readonly peers: string | null;
}

/** The time for a request without a reply, and the most for one that waits for further requests. */
const handlingMs = { unknown: 10, max: 30 };
/** The same for pods, which sync files and wait for each other. */
const podHandlingMs = { unknown: 3, max: 500 };
const readOfPod = / sends (GET|etcd (Range|Watch))\b/;

/** `requests` is the sample of one run, and `spawned` has the names of its actors. */
export function requestKinds(requests: readonly UserRequest[], spawned: readonly string[]): readonly RequestKind[] {
  const actors = new Set([...spawned.map((name) => `actor ${name}`), ...requests.map(({ receiver }) => receiver)]);
  return [...groupBy(requests, (request) => ofAnySender(request))].map(([when, own]): RequestKind => {
    const bySender = [...groupBy(own, ({ sender }) => sender).values()];
    const roles = new Set(own.map(({ receiver }) => roleOf(receiver)).filter(isActor));
    const isOfActors = own.some(({ sender }) => isActor(sender));
    const medianMs = own.map(({ replyMs }) => replyMs).toSorted((left, right) => left - right)[own.length >> 1];
    return {
      when,
      count: bySender.reduce((sum, sent) => sum + 1 + Math.max(...sent.map(({ skip }) => skip)), 0),
      replyMs: Math.min(medianMs || handlingMs.unknown, handlingMs.max),
      ttlMs: Math.max(...own.map(({ ttlMs }) => ttlMs)),
      isRead: own.some(({ name }) => /^(get|list|watch)/.test(name)),
      canKillSender: isOfActors,
      canDuplicate: isOfActors && own.every(isDatagram),
      receivers: [...actors].filter((name) => roles.has(roleOf(name))),
      peers: isOfActors && roles.size > 0 ? 'every actor' : null,
    };
  });
}

/** Returns the kinds of what pods and their clients have sent in a run with this seed. */
export function trafficKinds({ pods, etcdMasters, requests, leaseMs }: Services, seed: number): readonly RequestKind[] {
  return requests.map(({ when, count, receivers, repliesMs, isFileOperation }): RequestKind => {
    const receiving = pods.filter(({ name }) => receivers.includes(name));
    const sortedMs = repliesMs.toSorted((left, right) => left - right);
    return {
      when: when as FaultTrigger,
      count,
      seed,
      replyMs: Math.min(sortedMs[sortedMs.length >> 1] ?? podHandlingMs.unknown, podHandlingMs.max),
      slowReplyMs: Math.min(sortedMs[Math.floor(0.9 * sortedMs.length)] ?? podHandlingMs.unknown, podHandlingMs.max),
      ttlMs: leaseMs,
      isRead: readOfPod.test(when) || isServerRead(when.replace(/^.*? sends /, '')),
      canKillSender: when.startsWith('any pod'),
      canDuplicate: false,
      hasConnection: true,
      isFileOperation,
      receivers: [...receiving.map(({ name }) => name), ...etcdMasters.filter((master) => receivers.includes(master))],
      machines: [...new Set(receiving.map(({ node }) => node))],
      peers: null,
    };
  });
}

/** An actor and its children can rely on at-most-once delivery among themselves. */
function isDatagram({ name, sender, receiver }: UserRequest): boolean {
  return name.startsWith('tell') && memberOf(sender) !== memberOf(receiver);
}
