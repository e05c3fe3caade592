/** Describes the requests of clients and actors for the rules, which know neither. */

import { groupBy } from '../../../base/group-by.ts';
import { memberOf } from '../../../runtime/actor/address.ts';
import { isActor, ofAnySender, roleOf, type UserRequest } from './request-log.ts';
import type { RequestKind } from './rules.ts';

/** The time for a request without a reply, and the most for one that waits for further requests. */
const handlingMs = { unknown: 10, max: 30 };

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

/** An actor and its children can rely on at-most-once delivery among themselves. */
function isDatagram({ name, sender, receiver }: UserRequest): boolean {
  return name.startsWith('tell') && memberOf(sender) !== memberOf(receiver);
}
