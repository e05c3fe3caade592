/**
 * Starts, stops and supervises the actors of a host, as described in docs/reference/actors.md. The map of actors
 * contains exactly those that have not ended. When an actor ends, all its counterparts are informed before anything
 * else reads the map.
 */

import { assert, must } from '../../../base/assert.ts';
import { Random } from '../../../base/random.ts';
import type { CancelTimer } from '../../../base/timer-queue.ts';
import type { ActorContext, HostAccess } from '../../actor/actor.ts';
import { assertPath, memberOf } from '../../actor/address.ts';
import { isSend } from '../../actor/control.ts';
import type { Effect } from '../../actor/effect.ts';
import type { InputBody } from '../../actor/input.ts';
import { crashesKept, stopGraceMs } from '../../actor/limits.ts';
import type { Memo } from '../../actor/memo.ts';
import type { OpenPort, PortFaults } from '../../actor/port.ts';
import type { Role } from '../../actor/role.ts';
import { FaultRecord, restartByDefault, type SupervisionDecision } from '../../actor/supervision.ts';
import { describeError, type ThrownError } from '../../actor/thrown.ts';
import { type ActorSpec, Cell, type Child } from '../cell.ts';
import type { AskTable } from '../delivery/ask-table.ts';
import { copyArgs } from '../delivery/codec.ts';
import { Mailbox, noteConsumed } from '../delivery/mailbox.ts';
import type { RestartBuffer } from '../delivery/restart-buffer.ts';
import type { StreamTable } from '../delivery/stream-table.ts';
import type { ActorFaultRules } from '../faults/actor-faults.ts';
import { type FaultyCallsOptions, withFaultyCalls } from '../faults/faulty-calls.ts';
import type { FaultyDisks } from '../faults/faulty-disk.ts';
import type { ActorFault, EndReason, HostEvent } from '../host-world.ts';
import type { Kernel } from '../kernel.ts';
import type { DeathWatches } from './death-watches.ts';

/** The ports that are wrapped to inject faults. */
const diskPort = 'disk';
const callsPort = 'grpc';

export interface LifecycleOptions {
  readonly kernel: Kernel;
  readonly clusterSeed: number;
  readonly roles: readonly Role[];
  readonly memo: Memo;
  /** The tables that must be informed when an actor ends. */
  readonly asks: AskTable;
  readonly streams: StreamTable;
  readonly watches: DeathWatches;
  readonly held: RestartBuffer;
  readonly holds: ActorFaultRules;
  /** Looks after the relations of parents and children, which can be on different threads. */
  readonly children: () => ChildRelations;
  /** Is called when an actor has ended and will not be restarted. */
  readonly onOver: (path: string) => void;
  readonly perform: (cell: Cell, effects: readonly Effect[]) => void;
  /** Dispatches the messages that have waited for a restart. */
  readonly releaseHeld: (path: string) => void;
  readonly report: (event: HostEvent) => void;
  readonly wake: () => void;
  readonly hostAccess: (cell: () => Cell) => HostAccess;
  readonly disks: FaultyDisks;
  readonly calls: FaultyCallsOptions;
}

interface ChildRelations {
  end(child: Child, isKilled: boolean): void;
  inheritArgs(parent: Cell): void;
  readonly hosted: {
    started(spec: ActorSpec): void;
    ended(spec: ActorSpec): void;
    escalate(spec: ActorSpec, error: unknown): void;
  };
}

/** The effects that carry what an actor has sent. */
const sending: ReadonlySet<Effect['type']> = new Set(['send', 'reply', 'refuse', 'emit', 'end', 'log', 'deadLetter']);

interface Ending {
  readonly isKilled: boolean;
  /** What watchers see. */
  readonly status: 'restarting' | 'terminated';
  readonly cause?: ThrownError;
}

interface Failure extends Pick<ActorFault, 'phase' | 'inputType'> {
  readonly error: unknown;
}

export class Lifecycle {
  readonly #options: LifecycleOptions;
  readonly #roles: ReadonlyMap<string, Role>;
  readonly #cells = new Map<string, Cell>();
  /** Actors that wait for their restart, by path. */
  readonly #restarting = new Map<string, { readonly cell: Cell; readonly cancelRestart: CancelTimer }>();
  /** The paths of the actors that are about to start with this thread. */
  readonly #expected = new Set<string>();
  /** See Kernel.crashOf. */
  readonly #crashes = new Map<string, { readonly error: ThrownError; readonly isLate: boolean }>();
  #clusterSeed: number;

  constructor(options: LifecycleOptions) {
    this.#options = options;
    this.#clusterSeed = options.clusterSeed;
    this.#roles = new Map(options.roles.map((role) => [role.name, role]));
  }

  cellAt(path: string): Cell | undefined {
    return this.#cells.get(path);
  }

  /** Returns the ended actor at `path` if it waits for its restart. */
  restartingAt(path: string): Cell | undefined {
    return this.#restarting.get(path)?.cell;
  }

  /** Returns the ended actors that wait for their restart. */
  restarting(): readonly Cell[] {
    return Array.from(this.#restarting.values(), ({ cell }) => cell);
  }

  /** Returns whether an actor is paused by a fault of its own or with its parent. */
  isPaused({ path, parent = '' }: ActorSpec): boolean {
    return this.#options.holds.isPaused(path) || this.#cells.get(parent)?.status === 'suspended';
  }

  crashOf(path: string, onlyOfStart: boolean): ThrownError | undefined {
    const crash = this.#crashes.get(path);
    return onlyOfStart && crash?.isLate === true ? undefined : crash?.error;
  }

  /** Returns all running actors, in the order of their start. */
  cells(): IterableIterator<Cell> {
    return this.#cells.values();
  }

  /** Uses another seed for the random numbers of all actors, also of later ones. */
  reseed(seed: number): void {
    this.#clusterSeed = seed;
    for (const { context } of this.#cells.values()) context.random.reseed(seed);
  }

  /** See Host.expect. */
  expect(path: string): void {
    this.#expected.add(path);
    this.#options.held.hold(path);
  }

  isExpected(path: string): boolean {
    return this.#expected.has(path);
  }

  /** Starts an actor. Throws the error of its `init`, or InvariantError if the path is taken or the role is unknown. */
  start(spec: ActorSpec): void {
    assertPath(spec.path);
    assert(!this.#cells.has(spec.path), 'actor path is taken', { path: spec.path });
    const wasExpected = this.#expected.delete(spec.path);
    this.#cancelRestart(spec.path);
    this.#crashes.delete(spec.path);
    this.#launch({ ...spec, args: copyArgs(spec.args) }, new FaultRecord(spec.supervision ?? restartByDefault));
    if (wasExpected) this.#options.releaseHeld(spec.path);
  }

  /** Replaces the arguments of an actor, for this incarnation and later ones. Ignores unknown paths. */
  reconfigure(path: string, args: unknown): void {
    const cell = this.#cells.get(path) ?? this.restartingAt(path);
    if (cell === undefined) return;
    assert(cell.spec.path === path, 'an actor is where its path says', { path });
    cell.spec = { ...cell.spec, args: copyArgs(args) };
    if (this.#cells.has(path)) this.#options.kernel.deliver(cell, { type: 'reconfigured', args: copyArgs(args) });
    this.#options.children().inheritArgs(cell);
  }

  /** Asks an actor to stop. Ends it by force after a grace period. Ignores unknown paths. */
  stop(path: string): void {
    const cell = this.#cells.get(path);
    if (cell === undefined) return this.#cancelRestart(path);
    const { kernel } = this.#options;
    if (cell.isStopping && cell.role.isSpawned === true) return;
    cell.isStopping = true;
    kernel.deliver(cell, { type: 'stop' });
    kernel.after(stopGraceMs, () => {
      if (this.#cells.get(path) === cell) this.end(cell, 'stopped');
    });
  }

  /** Ends an actor at once, or cancels its restart. Ignores unknown paths. */
  kill(path: string): void {
    const cell = this.#cells.get(path);
    if (cell === undefined) this.#cancelRestart(path);
    else this.end(cell, 'killed');
  }

  /** Ends an actor for good. */
  end(cell: Cell, reason: EndReason, isKilled = reason === 'killed'): void {
    if (cell.status === 'ended') return;
    this.#close(cell, reason, { isKilled, status: 'terminated' });
    this.#leaveParent(cell);
  }

  /** Ends an actor that wants to start again. This is no crash, so its supervision does not count it. */
  exit(cell: Cell): void {
    if (cell.status === 'ended' || cell.isStopping) return this.end(cell, 'stopped');
    this.#close(cell, 'exited', { isKilled: false, status: 'terminated' });
    this.#restartAfter(cell, 0);
  }

  /** Ends an actor that threw an error. Its supervision decides what follows. */
  fail(cell: Cell, phase: ActorFault['phase'], inputType: string, error: unknown): void {
    if (cell.status === 'ended') return;
    this.#performLastEffects(cell);
    const decision = this.#decide(cell);
    const status = decision.type === 'restart' && cell.role.isSpawned === true ? 'restarting' : 'terminated';
    this.#close(cell, 'failed', { isKilled: false, status, cause: describeError(error) });
    this.#supervise(cell, decision, { phase, inputType, error });
  }

  /** Ends an incarnation and its children. Informs its counterparts, and closes its ports. */
  #close(cell: Cell, reason: EndReason, { isKilled, status, cause }: Ending): void {
    const { asks, streams, watches, report } = this.#options;
    this.#performLastEffects(cell);
    cell.status = 'ended';
    this.#cells.delete(cell.self.path);
    for (const child of cell.children.values()) this.#options.children().end(child, isKilled);
    cell.incarnation?.end?.(isKilled);
    for (const port of cell.ports.values()) port.close(isKilled);
    for (const timer of cell.timers.values()) timer.cancel();
    asks.actorGone(cell, cause);
    streams.actorGone(cell, cause);
    watches.actorGone(cell);
    watches.watchers.statusChanged(cell.self.path, cell.self.incarnation, status);
    for (const input of cell.mailbox.stash) this.#discard(cell, input);
    for (let queued = cell.mailbox.shift(); queued !== undefined; queued = cell.mailbox.shift()) {
      if (queued.link !== null) noteConsumed(queued.link, queued.bytes);
      this.#discard(cell, queued.input);
    }
    report({ type: 'ended', ...cell.self, reason });
  }

  /** Carries out what an actor has sent after its last step, as after an `await`, and its call of `stop()`. */
  #performLastEffects(cell: Cell): void {
    if (cell.role.isSpawned !== true) return;
    const isKept = (effect: Effect): boolean =>
      sending.has(effect.type) || (effect.type === 'stop' && effect.path === cell.self.path);
    this.#options.perform(cell, cell.incarnation?.takeEffects?.().filter(isKept) ?? []);
  }

  /** The senders of asks and subscriptions get a failure instead. A `send` may have been confirmed already. */
  #discard({ self }: Cell, input: InputBody): void {
    if (input.type === 'tell' || (input.type === 'ask' && isSend(input.body)))
      this.#options.kernel.addDeadLetter('actorEnded', self.path, input.from.path, input.body.type);
  }

  #leaveParent({ spec }: Cell): void {
    if (spec.parent !== undefined) this.#options.children().hosted.ended(spec);
    this.#options.onOver(spec.path);
  }

  /** Tells the ports of an actor its current faults. */
  tellPorts({ ports, status, self }: Cell): void {
    const faults = this.#faultsOf(self.path, status === 'suspended');
    for (const port of ports.values()) port.noteFaults?.(faults);
  }

  #faultsOf(actor: string, isPaused: boolean): PortFaults {
    const { calls, holds } = this.#options;
    return {
      isPaused,
      isCutFrom: (path) => calls.plane.isCut(actor, path) || calls.plane.isCut(path, actor),
      of: (path) => this.#faultsOf(path, holds.isPaused(path)),
    };
  }

  #withFaults(port: string, open: OpenPort): OpenPort {
    if (port === diskPort) return this.#options.disks.around(open);
    return port === callsPort ? withFaultyCalls(open, this.#options.calls) : open;
  }

  #launch(spec: ActorSpec, faults: FaultRecord): void {
    const { kernel, watches, report, wake } = this.#options;
    const { path, incarnation } = spec;
    assert(Number.isSafeInteger(incarnation) && incarnation > 0, 'lives are counted from 1', { path, incarnation });
    const role = must(this.#roles.get(spec.role), `unknown role ${spec.role}`);
    const mailbox = new Mailbox(role.mustYield !== undefined);
    const context: ActorContext = {
      ...kernel.stamp,
      self: { path, incarnation },
      random: new Random(spec.seed ?? this.#clusterSeed, path, incarnation),
      memo: this.#options.memo,
      wake: () => {
        kernel.deliver(cell, { type: 'io', port: 'self', event: null });
        wake();
      },
      stash: mailbox.stash,
      onMark: (name, member = memberOf(path)) => report({ type: 'mark', name, member }),
      host: role.isSpawned === true ? this.#options.hostAccess(() => cell) : undefined,
      exposed: kernel.transport.inspector !== null ? new Map() : undefined,
    };
    const cell = new Cell(spec, role, context, faults, mailbox);
    if (this.isPaused(spec)) cell.status = 'suspended';
    cell.incarnation = role.start(spec.args, context);
    this.#cells.set(path, cell);
    for (const [port, open] of Object.entries(role.ports ?? {})) {
      let isOpen = true;
      const emit = (event: unknown): void => {
        if (!isOpen) return;
        kernel.deliver(cell, { type: 'io', port, event });
        wake();
      };
      const opened = this.#withFaults(port, open)(emit, cell.self, spec.args);
      const close = (isKilled?: boolean): void => {
        isOpen = false;
        opened.close(isKilled);
      };
      const noteFaults = opened.noteFaults?.bind(opened);
      cell.ports.set(port, { handle: (command) => opened.handle(command), close, ...(noteFaults && { noteFaults }) });
    }
    this.tellPorts(cell);
    kernel.deliver(cell, { type: 'started' });
    watches.watchers.statusChanged(path, incarnation, 'running');
    if (spec.parent !== undefined) this.#options.children().hosted.started(spec);
    report({ type: 'started', path, incarnation, ...(spec.parent !== undefined && { isChild: true }) });
  }

  #decide({ isStopping, faults, context }: Cell): SupervisionDecision {
    return isStopping ? { type: 'stop' } : faults.decide(this.#options.kernel.stamp.monotonicMs, context.random);
  }

  #supervise(cell: Cell, decision: SupervisionDecision, { phase, inputType, error }: Failure): void {
    const { held, report } = this.#options;
    const { path } = cell.self;
    const fault: ActorFault = {
      ...cell.self,
      phase,
      inputType,
      error: describeError(error),
      recent: cell.faults.recent,
      decision: decision.type,
    };
    report({ type: 'fault', fault });
    if (decision.type === 'restart') {
      this.#restartAfter(cell, decision.afterMs);
      if (cell.role.isSpawned === true) held.hold(path);
      return;
    }
    if (cell.role.isSpawned === true) this.#keepCrash(cell, fault.error);
    if (decision.type === 'escalate') {
      if (cell.spec.parent === undefined) report({ type: 'escalated', path });
      else this.#options.children().hosted.escalate(cell.spec, error);
    } else if (cell.role.isSpawned === true && cell.spec.parent === undefined && !cell.isStopping)
      report({ type: 'retired', ...cell.self, reason: 'crashed' });
    this.#leaveParent(cell);
  }

  #keepCrash({ self, hasCrashedLate }: Cell, error: ThrownError): void {
    this.#crashes.set(self.path, { error, isLate: hasCrashedLate });
    const [oldest = ''] = this.#crashes.keys();
    if (this.#crashes.size > crashesKept) this.#crashes.delete(oldest);
  }

  #restartAfter(cell: Cell, delayMs: number): void {
    const cancelRestart = this.#options.kernel.after(delayMs, () => this.#restart(cell));
    this.#restarting.set(cell.spec.path, { cell, cancelRestart });
  }

  #cancelRestart(path: string): void {
    if (this.#expected.delete(path)) this.#options.releaseHeld(path);
    const waiting = this.#restarting.get(path);
    if (waiting === undefined) return;
    const { cell, cancelRestart } = waiting;
    cancelRestart();
    this.#restarting.delete(path);
    if (cell.role.isSpawned === true)
      this.#options.watches.watchers.statusChanged(path, cell.self.incarnation, 'terminated');
    this.#leaveParent(cell);
    this.#options.releaseHeld(path);
  }

  #restart(cell: Cell): void {
    const { path } = cell.spec;
    this.#restarting.delete(path);
    assert(!this.#cells.has(path), 'a start cancels the restart of an earlier actor', { path });
    const spec = { ...cell.spec, incarnation: cell.self.incarnation + 1 };
    try {
      this.#launch(spec, cell.faults);
    } catch (error) {
      this.#cells.delete(path);
      const failed = new Cell(spec, cell.role, cell.context, cell.faults, cell.mailbox);
      this.#supervise(failed, this.#decide(failed), { phase: 'init', inputType: 'init', error });
    }
    if (!this.#restarting.has(path)) this.#options.releaseHeld(path);
  }
}
