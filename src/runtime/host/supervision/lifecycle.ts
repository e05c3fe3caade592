/**
 * Starts, stops and supervises the actors of one thread, as described in docs/reference/actors.md. A `Cell` is the
 * state of one incarnation, which is one run of an actor between two restarts. The map of actors contains exactly those
 * that have not ended. When an actor ends, all its counterparts are informed before anything else reads the map.
 */

import { assert, must } from '../../../base/assert.ts';
import { Random } from '../../../base/random.ts';
import type { HostAccess, IncarnationContext } from '../../actor/actor.ts';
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
import type { ActorTable } from '../actor-table.ts';
import { type ActorSpec, Cell } from '../cell.ts';
import type { AskTable } from '../delivery/ask-table.ts';
import { copyArgs } from '../delivery/codec.ts';
import { Mailbox, noteConsumed } from '../delivery/mailbox.ts';
import type { RestartBuffer } from '../delivery/restart-buffer.ts';
import type { StreamTable } from '../delivery/stream-table.ts';
import { Emitter } from '../emitter.ts';
import type { ActorFaultRules } from '../faults/actor-faults.ts';
import { withFaultyCalls } from '../faults/faulty-calls.ts';
import { FaultyDisks } from '../faults/faulty-disk.ts';
import type { FaultPlane } from '../faults/link-faults.ts';
import type { ActorFault, EndReason, HostWorld } from '../host-world.ts';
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
  readonly actorFaults: ActorFaultRules;
  readonly faults: FaultPlane;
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
  readonly events = {
    started: new Emitter<[ActorSpec]>(),
    reconfigured: new Emitter<[Cell]>(),
    /** An incarnation is about to end, and these effects must be carried out first. */
    lastEffects: new Emitter<[Cell, readonly Effect[]]>(),
    /** An incarnation has left the table, and its counterparts do not know it yet. */
    ending: new Emitter<[cell: Cell, isKilled: boolean]>(),
    childEscalated: new Emitter<[spec: ActorSpec, error: unknown]>(),
    /** An actor has ended and will not be restarted. */
    terminated: new Emitter<[ActorSpec]>(),
  };
  readonly disks: FaultyDisks;
  readonly #options: LifecycleOptions;
  readonly #roles: ReadonlyMap<string, Role>;
  readonly #actors: ActorTable;
  readonly #world: HostWorld;
  #clusterSeed: number;

  constructor(options: LifecycleOptions) {
    const { kernel } = options;
    this.#options = options;
    this.#actors = kernel.actors;
    this.#world = kernel.world;
    this.disks = new FaultyDisks({
      after: (delayMs, run) => kernel.after(delayMs, run),
      nowMs: () => kernel.stamp.monotonicMs,
      randomOf: (path) => new Random(this.#clusterSeed, path, 'disk faults'),
    });
    this.#clusterSeed = options.clusterSeed;
    this.#roles = new Map(options.roles.map((role) => [role.name, role]));
  }

  /** Returns the ended actor at `path` if it waits for its restart. */
  restartingAt(path: string): Cell | undefined {
    return this.#actors.restarting.get(path)?.cell;
  }

  /** Returns the ended actors that wait for their restart. */
  restarting(): readonly Cell[] {
    return Array.from(this.#actors.restarting.values(), ({ cell }) => cell);
  }

  /** Returns whether an actor is paused by a fault of its own or with its parent. */
  isPaused({ path, parent = '' }: ActorSpec): boolean {
    return this.#options.actorFaults.isPaused(path) || this.#actors.running.get(parent)?.status === 'suspended';
  }

  /** Returns all running actors, in the order of their start. */
  cells(): IterableIterator<Cell> {
    return this.#actors.running.values();
  }

  /** Uses another seed for the random numbers of all actors, also of later ones. */
  reseed(seed: number): void {
    this.#clusterSeed = seed;
    this.disks.reseed(seed);
    for (const { context } of this.#actors.running.values()) context.random.reseed(seed);
  }

  /** See Host.expect. */
  expect(path: string): void {
    this.#actors.expected.add(path);
    this.#options.held.hold(path);
  }

  isExpected(path: string): boolean {
    return this.#actors.expected.has(path);
  }

  /** Starts an actor. Throws the error of its `init`, or InvariantError if the path is taken or the role is unknown. */
  start(spec: ActorSpec): void {
    assertPath(spec.path);
    assert(!this.#actors.running.has(spec.path), 'actor path is taken', { path: spec.path });
    const wasExpected = this.#actors.expected.delete(spec.path);
    this.#cancelRestart(spec.path);
    this.#actors.crashed.delete(spec.path);
    this.#launch({ ...spec, args: copyArgs(spec.args) }, new FaultRecord(spec.supervision ?? restartByDefault));
    if (wasExpected) this.#options.held.release(spec.path);
  }

  /** Replaces the arguments of an actor, for this incarnation and later ones. Ignores unknown paths. */
  reconfigure(path: string, args: unknown): void {
    const cell = this.#actors.running.get(path) ?? this.restartingAt(path);
    if (cell === undefined) return;
    assert(cell.spec.path === path, 'an actor is where its path says', { path });
    cell.spec = { ...cell.spec, args: copyArgs(args) };
    if (this.#actors.running.has(path))
      this.#options.kernel.deliver(cell, { type: 'reconfigured', args: copyArgs(args) });
    this.events.reconfigured.emit(cell);
  }

  /** Asks an actor to stop. Ends it by force after a grace period. Ignores unknown paths. */
  stop(path: string): void {
    const cell = this.#actors.running.get(path);
    if (cell === undefined) return this.#cancelRestart(path);
    const { kernel } = this.#options;
    if (cell.isStopping && cell.role.isSpawned === true) return;
    cell.isStopping = true;
    kernel.deliver(cell, { type: 'stop' });
    kernel.after(stopGraceMs, () => {
      if (this.#actors.running.get(path) === cell) this.end(cell, 'stopped');
    });
  }

  /** Ends an actor at once, or cancels its restart. Ignores unknown paths. */
  kill(path: string): void {
    const cell = this.#actors.running.get(path);
    if (cell === undefined) this.#cancelRestart(path);
    else this.end(cell, 'killed');
  }

  /** Ends an actor for good. */
  end(cell: Cell, reason: EndReason, isKilled = reason === 'killed'): void {
    if (cell.status === 'ended') return;
    this.#close(cell, reason, { isKilled, status: 'terminated' });
    this.events.terminated.emit(cell.spec);
  }

  /** Ends an actor that wants to start again. This is no crash, so its supervision does not count it. */
  exit(cell: Cell): void {
    if (cell.status === 'ended' || cell.isStopping) return this.end(cell, 'stopped');
    this.#close(cell, 'exited', { isKilled: false, status: 'terminated' });
    const { monotonicMs } = this.#options.kernel.stamp;
    this.#restartAfter(cell, cell.faults.delayAfterExit(monotonicMs, cell.spec.restartBackoffMs ?? 0));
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
    const { asks, streams, watches } = this.#options;
    this.#performLastEffects(cell);
    cell.status = 'ended';
    this.#actors.running.delete(cell.self.path);
    this.events.ending.emit(cell, isKilled);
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
    this.#world.report({ type: 'ended', ...cell.self, reason });
  }

  /** Carries out what an actor has sent after its last step, as after an `await`, and its call of `stop()`. */
  #performLastEffects(cell: Cell): void {
    if (cell.role.isSpawned !== true) return;
    const isKept = (effect: Effect): boolean =>
      sending.has(effect.type) || (effect.type === 'stop' && effect.path === cell.self.path);
    this.events.lastEffects.emit(cell, cell.incarnation?.takeEffects?.().filter(isKept) ?? []);
  }

  /** The senders of asks and subscriptions get a failure instead. A `send` may have been confirmed already. */
  #discard({ self }: Cell, input: InputBody): void {
    if (input.type === 'tell' || (input.type === 'ask' && isSend(input.body)))
      this.#options.kernel.addDeadLetter('actorEnded', self.path, input.from.path, input.body.type);
  }

  /** Tells the ports of an actor its current faults. */
  tellPorts({ ports, status, self }: Cell): void {
    const faults = this.#faultsOf(self.path, status === 'suspended');
    for (const port of ports.values()) port.noteFaults?.(faults);
  }

  #faultsOf(actor: string, isPaused: boolean): PortFaults {
    const { faults, actorFaults } = this.#options;
    return {
      isPaused,
      isCutFrom: (path) => faults.isCut(actor, path) || faults.isCut(path, actor),
      of: (path) => this.#faultsOf(path, actorFaults.isPaused(path)),
    };
  }

  #withFaults({ grpcPeer }: Role, port: string, open: OpenPort): OpenPort {
    if (port === diskPort) return this.disks.around(open);
    if (port !== callsPort || grpcPeer === undefined) return open;
    const { kernel, faults } = this.#options;
    return withFaultyCalls(open, {
      plane: faults,
      peer: grpcPeer,
      nowMs: () => kernel.stamp.monotonicMs,
      after: kernel.betweenTurns.after,
    });
  }

  #hostAccess(path: string, isPaused: () => boolean): HostAccess {
    const { kernel, actorFaults } = this.#options;
    return {
      ...kernel.betweenTurns,
      isHeld: () => isPaused() || actorFaults.restMs(path, kernel.clock.now().monotonicMs) > 0,
      fullDisks: () => this.disks.full(),
      spend: (durationMs) => this.#world.spend?.(durationMs),
      life: this.#world.life,
    };
  }

  #launch(spec: ActorSpec, faults: FaultRecord): void {
    const { kernel, watches } = this.#options;
    const { path, incarnation } = spec;
    assert(Number.isSafeInteger(incarnation) && incarnation > 0, 'incarnations are counted from 1', {
      path,
      incarnation,
    });
    const role = must(this.#roles.get(spec.role), `unknown role ${spec.role}`);
    const mailbox = new Mailbox(role.mustYield !== undefined);
    const context: IncarnationContext = {
      ...kernel.stamp,
      self: { path, incarnation },
      random: new Random(spec.seed ?? this.#clusterSeed, path, incarnation),
      memo: this.#options.memo,
      wake: () => {
        kernel.deliver(cell, { type: 'io', port: 'self', event: null });
        this.#world.wake();
      },
      stash: mailbox.stash,
      onMark: (name, member = memberOf(path)) => this.#world.report({ type: 'mark', name, member }),
      host: role.isSpawned === true ? this.#hostAccess(path, () => cell.status === 'suspended') : undefined,
      exposed: kernel.transport.inspector !== null ? new Map() : undefined,
    };
    const cell = new Cell(spec, role, context, faults, mailbox);
    if (this.isPaused(spec)) cell.status = 'suspended';
    cell.incarnation = role.start(spec.args, context);
    this.#actors.running.set(path, cell);
    for (const [port, open] of Object.entries(role.ports ?? {})) {
      let isOpen = true;
      const emit = (event: unknown): void => {
        if (!isOpen) return;
        kernel.deliver(cell, { type: 'io', port, event });
        this.#world.wake();
      };
      const opened = this.#withFaults(role, port, open)(emit, cell.self, spec.args);
      const close = (isKilled?: boolean): void => {
        isOpen = false;
        opened.close(isKilled);
      };
      const noteFaults = opened.noteFaults?.bind(opened);
      cell.ports.set(port, { handle: (command) => opened.handle(command), close, ...(noteFaults && { noteFaults }) });
    }
    this.tellPorts(cell);
    kernel.deliver(cell, { type: 'started' });
    watches.actorStarted(path, incarnation);
    this.events.started.emit(spec);
    this.#world.report({ type: 'started', path, incarnation, ...(spec.parent !== undefined && { isChild: true }) });
  }

  #decide({ isStopping, faults, context }: Cell): SupervisionDecision {
    return isStopping ? { type: 'stop' } : faults.decide(this.#options.kernel.stamp.monotonicMs, context.random);
  }

  #supervise(cell: Cell, decision: SupervisionDecision, { phase, inputType, error }: Failure): void {
    const { held } = this.#options;
    const { path } = cell.self;
    const fault: ActorFault = {
      ...cell.self,
      phase,
      inputType,
      error: describeError(error),
      recent: cell.faults.recent,
      decision: decision.type,
    };
    this.#world.report({ type: 'fault', fault });
    if (decision.type === 'restart') {
      this.#restartAfter(cell, decision.afterMs);
      if (cell.role.isSpawned === true) held.hold(path);
      return;
    }
    if (cell.role.isSpawned === true) this.#keepCrash(cell, fault.error);
    if (decision.type === 'escalate') {
      if (cell.spec.parent === undefined) this.#world.report({ type: 'escalated', path });
      else this.events.childEscalated.emit(cell.spec, error);
    } else if (cell.role.isSpawned === true && cell.spec.parent === undefined && !cell.isStopping)
      this.#world.report({ type: 'retired', ...cell.self, reason: 'crashed' });
    this.events.terminated.emit(cell.spec);
  }

  #keepCrash({ self, hasCrashedLate }: Cell, error: ThrownError): void {
    this.#actors.crashed.set(self.path, { error, isLate: hasCrashedLate });
    const [oldest = ''] = this.#actors.crashed.keys();
    if (this.#actors.crashed.size > crashesKept) this.#actors.crashed.delete(oldest);
  }

  #restartAfter(cell: Cell, delayMs: number): void {
    const cancelRestart = this.#options.kernel.after(delayMs, () => this.#restart(cell));
    this.#actors.restarting.set(cell.spec.path, { cell, cancelRestart });
  }

  #cancelRestart(path: string): void {
    if (this.#actors.expected.delete(path)) this.#options.held.release(path);
    const waiting = this.#actors.restarting.get(path);
    if (waiting === undefined) return;
    const { cell, cancelRestart } = waiting;
    cancelRestart();
    this.#actors.restarting.delete(path);
    if (cell.role.isSpawned === true)
      this.#options.watches.watchers.statusChanged(path, cell.self.incarnation, 'terminated');
    this.events.terminated.emit(cell.spec);
    this.#options.held.release(path);
  }

  #restart(cell: Cell): void {
    const { path } = cell.spec;
    this.#actors.restarting.delete(path);
    assert(!this.#actors.running.has(path), 'a start cancels the restart of an earlier actor', { path });
    const spec = { ...cell.spec, incarnation: cell.self.incarnation + 1 };
    try {
      this.#launch(spec, cell.faults);
    } catch (error) {
      this.#actors.running.delete(path);
      const failed = new Cell(spec, cell.role, cell.context, cell.faults, cell.mailbox);
      this.#supervise(failed, this.#decide(failed), { phase: 'init', inputType: 'init', error });
    }
    if (!this.#actors.restarting.has(path)) this.#options.held.release(path);
  }
}
