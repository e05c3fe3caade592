/**
 * A shortcut is a deliberate difference from Kubernetes by which a cluster recovers from a fault sooner, or hides it
 * from clients. For each one, `taken` describes our behaviour, and `real` that of Kubernetes. The profile `fast` takes
 * all of them, and `kubernetes` none. The table in docs/reference/profiles.md is made from this one.
 */

export const shortcutTable = {
  earlyElection: {
    taken: 'The followers of a killed leader notice its closed connections, and elect at once.',
    real: 'They wait for their election timeouts.',
  },
  orderedElection: {
    taken: 'Followers stand for election in a fixed order, the first one after one election timeout.',
    real: 'Each one waits for a random time of one to two election timeouts. Votes can split.',
  },
  adaptiveTimeouts: {
    taken: 'Election timeouts grow while the machine is busy.',
    real: 'They stay as they are, so a busy machine has elections.',
  },
  asyncStorage: {
    taken: 'A replica keeps working while its disk syncs. The two fastest disks of three commit a write.',
    real: 'A replica waits for each sync. A slow disk of the leader delays all writes, and its heartbeats.',
  },
  repeatedWrites: {
    taken: 'A write that was lost with a leader is detected and retried. One with an indeterminate outcome gets 504.',
    real: 'It fails after 7 s with 500 `etcdserver: request timed out`, and its outcome is unknown.',
  },
  repeatedReads: {
    taken: 'A read that times out gets `Retry-After`, so that client libraries retry it.',
    real: 'It gets a plain 504.',
  },
  earlyCompaction: {
    taken: 'A full store keeps only 10 to 20 s of history, and so frees itself.',
    real: 'It keeps 5 to 10 minutes.',
  },
  otherMasters: {
    taken: 'An API server can use the replica of any master, and the controllers and scheduler can use any API server.',
    real: 'As with kubeadm, they use those of their own master, if it has them.',
  },
  preferredReplica: {
    taken: 'An API server with several replicas uses one of them, and fails over after 2 s of silence.',
    real: 'It uses them round-robin, and drops one after 40 s of silence.',
  },
  instantReconnect: {
    taken: 'An API server uses a restarted replica at once.',
    real: 'It reconnects with the backoff of gRPC, which starts at 1 s and grows by 60 % with each attempt.',
  },
  lastingServer: {
    taken: 'An API server without the store keeps running.',
    real: 'Its liveness probe restarts it after 75 s. If it finds no store at its start, it exits after 20 s.',
  },
  lenientHealth: {
    taken: '`/livez` and `/healthz` pass without the store. `/readyz` fails after 3 s without it.',
    real: 'All three ask the store, and fail if it does not respond in 2 s.',
  },
  lastingCache: {
    taken: 'An API server without a majority keeps the watches of its clients open, and serves from its cache.',
    real: 'After 34 s without a leader, it ends all watches, and refuses new ones and lists from its cache with 429.',
  },
  earlyTakeover: {
    taken: 'Controllers and scheduler are elected in the store. The lease of a dead or stopping leader ends at once.',
    real: 'They poll a Lease until it expires, and exit if they lose it. Only a stopping scheduler releases its Lease.',
  },
  nextServer: {
    taken: 'Kubelets and proxies leave an API server after one failed request, or 3 s after it has lost the store.',
    real: 'They keep their connection until the API server ends, or has been silent for 45 s.',
  },
  lostRequests: {
    taken: 'Messages are lost in a partition or with `drop`. A request is retried elsewhere after 5 s of silence.',
    real: 'TCP delivers a request if the partition ends in time. Between masters, each lost packet costs 200 ms.',
  },
  quickShutdown: {
    taken: 'A replica or an API server that is restarted gracefully returns at once.',
    real: 'It waits for its open watches, so a replica is away for 8 s, and an API server for 60 s.',
  },
  plannedRemoval: {
    taken: 'The store leader transfers its leadership before it is removed.',
    real: 'Its followers wait for their election timeouts, and the writes of that time fail.',
  },
  servingLearner: {
    taken: 'A learner serves all requests, and so does its API server.',
    real: 'Clients avoid a learner. An API server that has no other replica fails its requests, and keeps exiting.',
  },
  informedBalancer: {
    taken: 'The cluster endpoint routes to the store leader, and drops a dead master immediately.',
    real: 'It routes to the masters round-robin, until one has failed three health checks, as with HAProxy.',
  },
  nextEndpoint: {
    taken: 'If a pod of a Service or of a webhook refuses a connection, the next pod gets it.',
    real: 'The client gets the refusal.',
  },
  gentleTermination: {
    taken:
      'A deleted pod leaves its Services before it gets SIGTERM. A `worker` pod without a SIGTERM handler then exits.',
    real: 'It gets SIGTERM at once, and new connections for up to 1 s. As PID 1, a `worker` ignores it without a handler.',
  },
} as const satisfies Record<string, { readonly taken: string; readonly real: string }>;

export type Shortcut = keyof typeof shortcutTable;

/** Settings that say which shortcuts a part must not take. */
export interface ShortcutSettings {
  readonly withoutShortcuts?: readonly Shortcut[];
}

export const allShortcuts = Object.keys(shortcutTable) as readonly Shortcut[];

/** These hide a failure instead of shortening a wait, so no profile takes them with the runtime `worker`. */
export const hidingShortcuts: readonly Shortcut[] = [
  'repeatedWrites',
  'repeatedReads',
  'lastingCache',
  'nextEndpoint',
  'gentleTermination',
];

export function hasShortcut({ withoutShortcuts }: ShortcutSettings, name: Shortcut): boolean {
  return withoutShortcuts?.includes(name) !== true;
}
