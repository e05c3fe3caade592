/**
 * Defines the place: a point at which `fuzz` can hit the user's code with a fault. It is either a kind of request or a
 * member, such as a pod, an actor or a node. `place-log.ts` discovers the places of a run, and `fault-table.ts`
 * combines them with kinds of faults.
 */

/**
 * The ways in which a request can travel. `tell` is for messages that a fault may duplicate. A tell that must arrive at
 * most once, such as one between an actor and its children, counts as `ask`.
 */
const requestTypes = ['ask', 'tell', 'socket', 'file'] as const;

/**
 * A `workload` is the pods of one controller, and `start` is the time just after a pod's container has started. Any
 * member can also be a `watcher`, or the `holder` of a lease.
 */
type MemberType = 'pod' | 'workload' | 'node' | 'actor' | 'client' | 'master' | 'start' | 'watcher' | 'holder';

export type PlaceType = (typeof requestTypes)[number] | MemberType;

export interface Place {
  readonly type: PlaceType;
  /**
   * The name is the same for every seed. For a request it is a fault trigger, such as `any pod sends POST /charges`.
   */
  readonly name: string;
  /** The member itself, or the receivers of a request. These and the other lists hold targets of fault plans. */
  readonly members: readonly string[];
  /** The nodes of those members that are pods. */
  readonly nodes: readonly string[];
  readonly senders: readonly string[];
  /** For a holder, its rivals. For masters and for a pod, all pods, so that the places of pods can share one list. */
  readonly others: readonly string[];
  /** For a watcher and for masters, the parts of the masters that the user's code talks to. */
  readonly servers: readonly string[];
  /** How often the run had this request, and how long some of them have waited for their replies. */
  readonly count: number;
  readonly repliesMs: readonly number[];
  /** When the place was first seen, counted from the moment at which faults could begin. */
  readonly atMs: number;
  /** The request changes nothing, as far as its name tells. */
  readonly isRead: boolean;
  /** One of its pods runs a database. */
  readonly isServer: boolean;
  /** It stands for a workload, whose routine faults come first: it is the workload itself, or its first pod. */
  readonly isOfRoutine: boolean;
}

export function placeOf(type: PlaceType, name: string, details: Partial<Place> = {}): Place {
  const lists = { members: [name], nodes: [], senders: [], others: [], servers: [], repliesMs: [] };
  return { type, name, ...lists, count: 0, atMs: 0, isRead: false, isServer: false, isOfRoutine: false, ...details };
}

export function isRequest({ type }: Place): boolean {
  return (requestTypes as readonly PlaceType[]).includes(type);
}

export function isOfClients({ name }: Place): boolean {
  return name.startsWith('any client ');
}

/** Its receivers are the store or the API servers. */
export function isToCluster({ members }: Place): boolean {
  return members.some((member) => member.startsWith('every master'));
}

/** Its sender stands for the users of a service, and is not under test itself. */
export function isFromOutside(place: Place): boolean {
  return place.type === 'socket' && isOfClients(place) && !isToCluster(place);
}

/** Messages to actors count as writes, because they can change their state. */
export function isWrite(request: string): boolean {
  return /^(put|create|update|patch|delete|ask|tell)/.test(request);
}

export function isActor(target: string): boolean {
  return target.startsWith('actor ');
}

/** Members whose names differ only in their numbers run the same code. */
export function roleOf(name: string): string {
  return name.replace(/\d+/g, '');
}
