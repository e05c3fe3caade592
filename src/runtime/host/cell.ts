/**
 * A cell is the state that a host, which runs the actors of one thread, keeps for one running actor: its mailbox,
 * ports, timers, open asks and streams, and children. Only the parts of the host use it, and the actor's own code never
 * sees it.
 */

import { RingBuffer } from '../../base/ring-buffer.ts';
import type { CancelTimer } from '../../base/timer-queue.ts';
import type { ActorIncarnation, IncarnationContext } from '../actor/actor.ts';
import type { Address } from '../actor/address.ts';
import type { LogLevel } from '../actor/effect.ts';
import type { InputBody } from '../actor/input.ts';
import { logEntriesKept } from '../actor/limits.ts';
import type { Port } from '../actor/port.ts';
import type { Role } from '../actor/role.ts';
import type { FaultRecord, Supervision } from '../actor/supervision.ts';
import type { Lineage } from './delivery/directory.ts';
import type { Mailbox } from './delivery/mailbox.ts';

/** The data with which an actor is started and restarted. */
export interface ActorSpec {
  readonly path: string;
  readonly role: string;
  /** Plain data. The actor gets its own copy. */
  readonly args: unknown;
  /** The first incarnation on this host. Restarts increase it. */
  readonly incarnation: number;
  readonly supervision?: Supervision;
  /** Each incarnation handles no input for this time, like a process that is starting. */
  readonly startupMs?: number;
  /** The first incarnation needs no start-up time. */
  readonly startsReady?: true;
  /** The first delay of the backoff after the effect `exit`. See `FaultRecord.delayAfterExit`. */
  readonly restartBackoffMs?: number;
  /**
   * The actor and its children talk as over HTTP/2. Their asks and streams outlast a partition, and they skip an ask
   * that was cancelled while it waited.
   */
  readonly usesTcp?: boolean;
  /** The actor that has spawned this one. It can run on another thread. */
  readonly parent?: string;
  /** Default: the seed of the cluster. A child has its own, because its incarnations begin at 1 with each spawn. */
  readonly seed?: number;
  readonly lineage?: Lineage;
}

/** An entry in the table of an actor's children. */
export interface Child {
  /** See ChildOrder. It changes when the child starts again with its thread. */
  id: string;
  readonly parent: Cell;
  readonly thread: string;
  spec: ActorSpec;
  /** True while its thread is down. */
  isLost: boolean;
  isStopping: boolean;
  /** True after a fault has killed the child. It can come back, but its parent has seen it end and may replace it. */
  wasKilled: boolean;
  /** Callbacks for the moment when the child has ended for good. */
  readonly onGone: (() => void)[];
}

export interface LogEntry {
  readonly wallMs: number;
  readonly actor: string;
  readonly level: LogLevel;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

export class Cell {
  /** The arguments change when the actor is reconfigured. */
  spec: ActorSpec;
  readonly role: Role;
  readonly self: Address;
  readonly context: IncarnationContext;
  readonly mailbox: Mailbox;
  readonly faults: FaultRecord;
  readonly ports = new Map<string, Port>();
  /**
   * `hasFired` means that the timer's input waits in the mailbox. The input is ignored if the timer is cancelled or set
   * again before it is handled.
   */
  readonly timers = new Map<string, { readonly cancel: CancelTimer; hasFired: boolean }>();
  /** Open asks of this actor: the host's number by the actor's number. */
  readonly asks = new Map<number, number>();
  readonly subscriptions = new Map<number, number>();
  readonly requests = new Set<number>();
  readonly streams = new Set<number>();
  readonly watching = new Set<string>();
  /** The children that have not ended for good, by path. */
  readonly children = new Map<string, Child>();
  readonly log = new RingBuffer<LogEntry>(logEntriesKept);
  /** The end of the start-up time, or 0. */
  readonly readyAtMs: number;
  /** Null until the actor has started. */
  incarnation: ActorIncarnation | null = null;
  status: 'running' | 'suspended' | 'ended' = 'running';
  /** True after the actor was asked to stop. It is not restarted then. */
  isStopping = false;
  /** See the effect `crash`. */
  hasCrashedLate = false;
  isRunnable = false;
  isTouched = false;
  inputs = 0;
  /** For Role.mustYield: the type of the last message or status that it has handled, and the number of that turn. */
  lastArrival: InputBody['type'] = 'started';
  lastArrivalTurn = 0;

  constructor(spec: ActorSpec, role: Role, context: IncarnationContext, faults: FaultRecord, mailbox: Mailbox) {
    this.mailbox = mailbox;
    this.spec = spec;
    this.role = role;
    this.context = context;
    this.self = context.self;
    this.faults = faults;
    const isReady = spec.startsReady === true && spec.incarnation === 1;
    this.readyAtMs = spec.startupMs === undefined || isReady ? 0 : context.monotonicMs + spec.startupMs;
  }
}
