/** The state that a host keeps for one running actor. Only the host and its tables use it. */

import { RingBuffer } from '../../base/ring-buffer.ts';
import type { CancelTimer } from '../../base/timer-queue.ts';
import type { ActorContext, ActorIncarnation } from '../actor/actor.ts';
import type { Address } from '../actor/address.ts';
import type { LogLevel } from '../actor/effect.ts';
import { logEntriesKept } from '../actor/limits.ts';
import type { Port } from '../actor/port.ts';
import type { Role } from '../actor/role.ts';
import type { FaultRecord, Supervision } from '../actor/supervision.ts';
import { Mailbox } from './mailbox.ts';

/** The data with which an actor is started and restarted. */
export interface ActorSpec {
  readonly path: string;
  readonly role: string;
  /** Plain data. The actor gets its own copy. */
  readonly args: unknown;
  /** The first incarnation on this host. Restarts increase it. */
  readonly incarnation: number;
  readonly supervision?: Supervision;
  /** Each incarnation but the first handles no input for this time, like a process that is starting. */
  readonly startupMs?: number;
  /**
   * The actor and its children talk as over HTTP/2. Their asks and streams outlast a partition, and they skip an ask
   * that was cancelled while it waited.
   */
  readonly usesTcp?: boolean;
  /** The actor that has spawned this one. It can run on another thread. */
  readonly parent?: string;
  /** Default: the seed of the cluster. A child has its own, because its incarnations begin at 1 with each spawn. */
  readonly seed?: number;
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
  readonly context: ActorContext;
  readonly mailbox = new Mailbox();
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
  /** The paths of the children that run or wait for their restart. */
  readonly children = new Set<string>();
  readonly log = new RingBuffer<LogEntry>(logEntriesKept);
  /** The end of the start-up time, or 0. */
  readonly readyAtMs: number;
  /** Null until the actor has started. */
  incarnation: ActorIncarnation | null = null;
  status: 'running' | 'suspended' | 'ended' = 'running';
  /** True after the actor was asked to stop. It is not restarted then. */
  isStopping = false;
  isRunnable = false;
  isTouched = false;
  inputs = 0;

  constructor(spec: ActorSpec, role: Role, context: ActorContext, faults: FaultRecord) {
    this.spec = spec;
    this.role = role;
    this.context = context;
    this.self = context.self;
    this.faults = faults;
    this.readyAtMs = spec.startupMs === undefined || spec.incarnation === 1 ? 0 : context.monotonicMs + spec.startupMs;
  }
}
