/**
 * The format of fault plans, in TypeScript or YAML. A plan says which faults happen in a cluster, to which members,
 * when and for how long. It is data, so the same plan runs in simulation and on threads, and the same seed chooses the
 * same times and targets. See docs/reference/faults.md.
 */
import { type Mark } from '../../../base/marks.ts';

/** `500ms`, `3s`, `1.5m`, `1h`, or a number of milliseconds. */
export type FaultDuration = string | number;

/**
 * The target of a fault. It is the name of a member (`master-0`) or of a component (`master-0/store`), or a selector
 * that is resolved when the fault begins: `leader`, `controllers leader`, `scheduler leader`, `follower`, `random
 * master`, `random node`, `every follower`, `every node`, `30% of nodes`, `majority of masters`. Each can be followed
 * by a component: `leader/store`. Nodes can be chosen by their labels: `random node with zone=a`. In `compare`, `site
 * eu` means all members and clients of a region. `each master` and `each site` get one fault after another, as far
 * apart as `every` says. `that member` is the member that triggered `when`. A list combines targets. Single controllers
 * are components, too: `controllers leader/controllers/job-controller`. `random actor` is a spawned actor, and `random
 * child` one of their descendants. `kill`, `pause` and the network faults also take pods, as in `FaultPods`.
 */
export type FaultTarget = string | readonly string[];

/**
 * Pods as targets: `pod/db-0`, `random pod`, `every pod with app=web`, `50% of pods with app=web in shop`. `shop` is
 * the namespace, by default `default`. A list combines them.
 */
export type FaultPods = string | readonly string[];

/** An event that a step can wait for: a new leader of the store, or an event of `cluster.events$`. */
export type FaultMoment = (typeof faultMoments)[number];

export const faultMoments = [
  'leaderElected',
  'actorStarted',
  'actorEnded',
  'actorFailed',
  'threadCrashed',
  'killed',
  'paused',
  'resumed',
  'restarted',
  'partitioned',
  'healed',
  'masterAdded',
  'masterRemoved',
] as const;

/**
 * What a step can wait for: an event, a mark (a named point in a recovery path) such as `nodeLost`, or the state of an
 * object: `node/node-0 is not Ready`, `any pod with app=web in shop is Running`, `job/backup is deleted`. In
 * simulation, it can also wait for a request of your code: `client-0 sends put seat/*`, `any actor sends renew lease`.
 */
export type FaultTrigger = FaultMoment | Mark | `${string} is ${string}` | `${string} sends ${string}`;

/** When the faults of a step begin. Default: one fault at the start of the plan. */
export interface FaultTiming {
  /** The name by which `after` in other steps refers to this step. */
  readonly name?: string;
  /** The delay after the start of the plan, or after `when` or `after` has fired. */
  readonly at?: FaultDuration;
  /** The step waits until this happens. */
  readonly when?: FaultTrigger;
  /** The step ignores this many occurrences of `when`. Default: 0. */
  readonly skip?: number;
  /** If false, the step ignores `when` until its previous fault has ended. Default: true. */
  readonly overlap?: boolean;
  /**
   * The step waits until the message with this number has been sent. Only simulated clusters number their messages;
   * `threemaster lab replay` shows the numbers.
   */
  readonly message?: number;
  /** The step waits until the last fault of the step with this name has ended. */
  readonly after?: string;
  /**
   * The number of faults: one per `every` interval, at random times `within` a duration, or one each time `when` fires.
   */
  readonly times?: number;
  readonly every?: FaultDuration;
  readonly within?: FaultDuration;
}

/** How long a fault lasts. */
interface Lasting {
  readonly for: FaultDuration;
  /** The fault ends as soon as this happens, and after `for` at the latest. */
  readonly until?: FaultTrigger;
}

/** Limits a network fault to some of the messages of its targets. */
interface OnLinks extends Lasting {
  /** Only messages between the targets and these members. */
  readonly to?: FaultTarget;
  /** Only messages from the targets, not messages to them. */
  readonly oneWay?: boolean;
}

export type FaultAction =
  /** Kills the targets like `kill -9`, and restarts them at the end. */
  | ({ readonly kill: FaultTarget } & Lasting)
  /** Kills the containers of pods. Their kubelet restarts them, but not before the end of `for`. */
  | { readonly kill: FaultPods }
  /**
   * Pauses the targets. The target `cluster` pauses all members and their clocks, as when the machine sleeps. `program`
   * pauses your own program, and `random client` a client of a stress test.
   */
  | ({ readonly pause: FaultTarget } & Lasting)
  /** Throttles the targets, as on an overloaded machine: they run for only `run` out of every `of`. */
  | ({ readonly slow: FaultTarget; readonly run: FaultDuration; readonly of: FaultDuration } & Lasting)
  /**
   * Disconnects the targets, as one group, from all others. With `oneWay`, only messages from the targets are lost.
   * `program` and `random client` are also valid targets.
   */
  | ({ readonly isolate: FaultTarget; readonly oneWay?: boolean } & Lasting)
  /**
   * Disconnects groups from each other. With `oneWay`, only messages from a group to later groups in the list are lost.
   */
  | ({ readonly partition: readonly FaultTarget[]; readonly oneWay?: boolean } & Lasting)
  /** Delays messages by a duration, or by a random duration between two. Clients are also valid targets. */
  | ({ readonly delay: FaultTarget; readonly by: FaultDuration | readonly FaultDuration[] } & OnLinks)
  /** Holds back the request that `when` names. Only in simulation. */
  | { readonly delay: 'that request'; readonly by: FaultDuration }
  /** Drops messages with this probability, 0 to 1. Clients are also valid targets. */
  | ({ readonly drop: FaultTarget; readonly chance: number } & OnLinks)
  /** Loses the request that `when` names, and resets its TCP connection if it has one. Only in simulation. */
  | { readonly drop: 'that request' }
  /** Duplicates one-way messages (tells) with this probability. */
  | ({ readonly duplicate: FaultTarget; readonly chance: number } & OnLinks)
  /** Delivers the tell that `when` names twice. Only in simulation. */
  | { readonly duplicate: 'that request' }
  /** Reorders one-way messages (tells) with this probability. */
  | ({ readonly reorder: FaultTarget; readonly chance: number } & OnLinks)
  /** Adds this duration to each read and write of the targets' disks. */
  | ({ readonly slowDisk: FaultTarget; readonly by: FaultDuration } & Lasting)
  /** Fills the targets' disks. */
  | ({ readonly fullDisk: FaultTarget } & Lasting)
  /** Makes writes to the targets' disks fail with this probability. */
  | ({ readonly failingDisk: FaultTarget; readonly chance: number } & Lasting)
  /** Shifts the wall clocks of the targets. The duration can be negative: `-30s`. */
  | ({ readonly skewClock: FaultTarget; readonly by: FaultDuration } & Lasting)
  /** Changes the speed of the targets' clocks. At a rate of 1.1, a clock is 6 s ahead after a minute. */
  | ({ readonly driftClock: FaultTarget; readonly rate: number } & Lasting)
  /** Makes the API servers of these masters refuse writes with this probability, with status 500. */
  | ({ readonly refuseWrites: FaultTarget; readonly chance: number } & Lasting)
  /** Delays watch events from these masters' API servers, but not other responses. Each watch gets its own delay. */
  | ({ readonly delayWatches: FaultTarget; readonly by: FaultDuration | readonly FaultDuration[] } & Lasting)
  /** Compacts the store up to its newest revision. Lagging watchers must relist. */
  | { readonly compact: 'history' }
  /** Deletes pods at once, like `kubectl delete --force`, unless it is `graceful`. Their controllers replace them. */
  | { readonly deletePods: FaultPods; readonly graceful?: boolean }
  /**
   * Replaces the pods of `deployment/web`, `statefulset/db in shop` or a DaemonSet, like `kubectl rollout restart`.
   * Pods stand for their controllers. It ends when the new pods are available and the old ones are gone.
   */
  | { readonly rollout: string | readonly string[] }
  /**
   * Cordons nodes, and evicts their pods as their PodDisruptionBudgets allow, like `kubectl drain`. It uncordons them
   * after `for`, or when the evicted pods are gone if that is later.
   */
  | ({ readonly drain: FaultTarget } & Lasting)
  /** Stops masters, and starts them with this emulated version, such as `1.35`, at the end. */
  | ({ readonly upgrade: FaultTarget; readonly version: string; readonly graceful?: boolean } & Lasting)
  /** Adds this number of masters. With `for`, they are removed at the end. */
  | ({ readonly addMasters: number } & Partial<Lasting>)
  /** Removes masters permanently. With `for`, the same number of new masters is added at the end. */
  | ({ readonly removeMasters: FaultTarget } & Partial<Lasting>);

export type FaultStep = FaultTiming & FaultAction;

export interface FaultPlan {
  readonly name?: string;
  readonly description?: string;
  /** The seed of all random choices in the plan. Default: 1. */
  readonly seed?: number;
  /** How long steps wait for their `when` trigger after all other steps have ended. Default: 30 s. */
  readonly timeout?: FaultDuration;
  readonly steps: readonly FaultStep[];
}
