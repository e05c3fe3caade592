/**
 * The open asks (requests that expect a reply) of one thread's host. It tracks outgoing asks until the reply, a failure
 * or the deadline, and incoming asks until the actor replies or the asking actor is gone. Every ask has exactly one
 * outcome. A peer is the thread at the other end, and a `Cell` is the host's state for one actor.
 */

import { assert, must } from '../../../base/assert.ts';
import type { CancelTimer } from '../../../base/timer-queue.ts';
import { parentOf } from '../../actor/address.ts';
import { isStart, isStopRequest } from '../../actor/control.ts';
import type { Effect } from '../../actor/effect.ts';
import { type SendFailureCode, sendFailures } from '../../actor/failure.ts';
import type { AnyProtocol, Ask } from '../../actor/protocol.ts';
import type { ThrownError } from '../../actor/thrown.ts';
import type { Cell } from '../cell.ts';
import type { FaultPlane } from '../faults/link-faults.ts';
import type { Arrival, Kernel } from '../kernel.ts';
import { type AskEnvelope, type Envelope, operation } from './envelope.ts';
import type { Offer } from './outbound-link.ts';
import { Retransmission } from './retransmission.ts';

type AskEffect = Extract<Effect, { type: 'ask' }>;

interface Outstanding {
  readonly cell: Cell;
  /** The number that the asking actor uses. */
  readonly id: number;
  /** Null if the request was not sent, because no thread has the path. */
  readonly peer: string | null;
  readonly to: string;
  readonly cancelDeadline: CancelTimer;
}

interface Request {
  readonly cell: Cell;
  readonly peer: string;
  readonly from: string;
  readonly askId: number;
  readonly isStart: boolean;
  readonly retransmits: 'cuts' | 'losses' | false;
  /** Until when a reply is sent again if it is lost. */
  readonly retransmitsUntilMs: number;
}

export class AskTable {
  readonly #kernel: Kernel;
  readonly #faults: FaultPlane;
  readonly #outstanding = new Map<number, Outstanding>();
  readonly #requests = new Map<number, Request>();
  /** For each asking thread: the local request by the ask number of that thread. */
  readonly #requestOf = new Map<string, Map<number, number>>();
  #lastAsk: number;
  #lastRequest = 0;

  constructor(kernel: Kernel, faults: FaultPlane, lastAsk = 0) {
    this.#faults = faults;
    this.#kernel = kernel;
    this.#lastAsk = lastAsk;
  }

  get lastAsk(): number {
    return this.#lastAsk;
  }

  ask(cell: Cell, effect: AskEffect): void {
    assert(effect.timeoutMs >= 0, 'an ask needs a deadline');
    const peer = this.#kernel.routeOf(effect.to);
    if (peer === undefined && !isStopRequest(effect.body) && this.#kernel.hidesAbsence(effect.to, cell))
      return this.#refuseAfterHeal(cell, effect);
    if (peer === undefined || this.#isForSupervisor(effect, peer)) return this.#refuse(cell, effect, 'noSuchActor');
    this.#lastAsk += 1;
    const askId = this.#lastAsk;
    const { path, incarnation } = cell.self;
    const parts = [operation.ask, effect.to, path, incarnation, askId, effect.timeoutMs, effect.body] as const;
    const retransmits = effect.isReliable === true ? 'losses' : cell.spec.usesTcp === true && 'cuts';
    const envelope: Envelope = retransmits ? [...parts, retransmits] : parts;
    if (this.#mustRetransmit(retransmits, path, effect.to))
      new Retransmission(this.#kernel, peer, path, effect.to, () => this.#outstanding.has(askId)).send(envelope);
    else if (this.#send(peer, path, effect, envelope) === 'rejected') return this.#refuse(cell, effect, 'mailboxFull');
    const cancelDeadline = this.#kernel.after(effect.timeoutMs, () => {
      this.#cancel(askId);
      this.#fail(askId, 'deadlineExceeded');
    });
    this.#outstanding.set(askId, { cell, id: effect.id, peer, to: effect.to, cancelDeadline });
    cell.asks.set(effect.id, askId);
  }

  /** Cancels the ask `id` of an actor. */
  cancelAsk(cell: Cell, id: number): void {
    const askId = cell.asks.get(id);
    if (askId === undefined) return;
    this.#cancel(askId);
    this.#forget(askId);
  }

  /** Returns whether the ask was delivered. If not, the reply or the failure has already been sent. */
  receiveAsk(peer: string, envelope: AskEnvelope, arrival: Arrival): boolean {
    const [, to, from, incarnation, askId, timeoutMs, body, retransmits = false] = envelope;
    const cell = this.#kernel.cellAt(to);
    if (cell === undefined) {
      this.#kernel.addDeadLetter('noSuchActor', to, from, body.type);
      this.#kernel.send(peer, to, from, [
        operation.askFailed,
        askId,
        'noSuchActor',
        this.#kernel.crashOf(to, isStart(body)),
      ]);
      return false;
    }
    const refusal = this.#faults.refusalOf(to, body.request);
    if (refusal !== undefined) {
      this.#kernel.send(peer, to, from, [operation.reply, askId, refusal.reply]);
      return false;
    }
    this.#lastRequest += 1;
    const request = this.#lastRequest;
    const retransmitsUntilMs = retransmits ? this.#kernel.stamp.monotonicMs + timeoutMs : 0;
    this.#requests.set(request, { cell, peer, from, askId, isStart: isStart(body), retransmits, retransmitsUntilMs });
    const known = this.#requestOf.get(peer) ?? new Map<number, number>();
    this.#requestOf.set(peer, known.set(askId, request));
    cell.requests.add(request);
    const address = { path: from, incarnation };
    this.#kernel.deliver(
      cell,
      { type: 'ask', from: address, request, timeoutMs, body: body as Ask<AnyProtocol> },
      arrival,
    );
    return true;
  }

  reply(cell: Cell, request: number, body: unknown): void {
    const entry = this.#takeRequest(request);
    if (entry === undefined) {
      this.#kernel.addDeadLetter('lateReply', '', cell.self.path, 'reply');
      return;
    }
    assert(entry.cell === cell, 'an actor replies only to what it was asked');
    this.#respond(entry, [operation.reply, entry.askId, body]);
  }

  /** Gives the asking actor a failure instead of a reply, if it still waits. */
  failRequest(request: number, code: SendFailureCode, cause?: ThrownError): void {
    const entry = this.#takeRequest(request);
    if (entry === undefined) return;
    this.#respond(entry, [operation.askFailed, entry.askId, code, cause]);
  }

  receiveReply(askId: number, body: unknown, arrival: Arrival): boolean {
    const entry = this.#forget(askId);
    if (entry === undefined) return false;
    this.#kernel.deliver(entry.cell, { type: 'reply', id: entry.id, body }, arrival);
    return true;
  }

  receiveFailure(askId: number, code: SendFailureCode, cause?: ThrownError): void {
    this.#fail(askId, code, cause);
  }

  receiveCancel(peer: string, askId: number): void {
    const request = this.#requestOf.get(peer)?.get(askId);
    if (request === undefined) return;
    const entry = this.#takeRequest(request);
    if (entry !== undefined) this.#kernel.deliver(entry.cell, { type: 'cancelled', request });
  }

  /** Handles the loss of a thread: asks to it fail, and asks from it are cancelled. */
  peerGone(peer: string): void {
    for (const [askId, entry] of this.#outstanding)
      if (entry.peer === peer) this.#kernel.noticeDeath(entry.to, entry.cell, () => this.#fail(askId, 'peerFailed'));
    for (const request of this.#requestOf.get(peer)?.values() ?? []) {
      const { from, cell } = must(this.#takeRequest(request), 'a request of the lost thread');
      const cancel = (): void => this.#kernel.deliver(cell, { type: 'cancelled', request });
      this.#kernel.withheld.whenReachable(from, cell.self.path, cancel);
    }
    this.#requestOf.delete(peer);
  }

  /** Handles the end of an actor: its asks are cancelled, and asks to it fail. */
  actorGone(cell: Cell, cause?: ThrownError): void {
    for (const askId of cell.asks.values()) {
      this.#cancel(askId);
      this.#forget(askId);
    }
    for (const request of cell.requests) {
      const isUnrelated = cell.hasCrashedLate && this.#requests.get(request)?.isStart === true;
      this.failRequest(request, 'peerFailed', isUnrelated ? undefined : cause);
    }
    assert(cell.asks.size === 0 && cell.requests.size === 0, 'an actor that is gone neither asks nor replies');
  }

  /** Only its supervisor can cancel the restart of a top-level actor whose thread is down. */
  #isForSupervisor({ to, body }: AskEffect, peer: string): boolean {
    return isStopRequest(body) && parentOf(to) === undefined && this.#kernel.transport.isRestarting(peer);
  }

  #send(peer: string, from: string, { to, body }: AskEffect, envelope: Envelope): Offer {
    if (isStopRequest(body)) return this.#kernel.send(peer, from, to, envelope, 'queue', body.isFromOwner);
    return this.#kernel.send(peer, from, to, envelope);
  }

  #respond({ cell, peer, from, retransmits, retransmitsUntilMs: untilMs }: Request, envelope: Envelope): void {
    const { path } = cell.self;
    if (!this.#mustRetransmit(retransmits, path, from)) this.#kernel.send(peer, path, from, envelope);
    else
      new Retransmission(this.#kernel, peer, path, from, () => this.#kernel.stamp.monotonicMs < untilMs).send(envelope);
  }

  #mustRetransmit(retransmits: Request['retransmits'], from: string, to: string): boolean {
    return retransmits === 'losses' || (retransmits === 'cuts' && this.#faults.isCut(from, to));
  }

  #refuse(cell: Cell, effect: AskEffect, code: SendFailureCode): void {
    this.#kernel.addDeadLetter(
      code === 'mailboxFull' ? 'mailboxFull' : 'noRoute',
      effect.to,
      cell.self.path,
      effect.body.type,
    );
    this.#kernel.deliver(cell, { type: 'askFailed', id: effect.id, failure: sendFailures[code] });
  }

  #refuseAfterHeal(cell: Cell, { id, to, body, timeoutMs }: AskEffect): void {
    const { path } = cell.self;
    this.#lastAsk += 1;
    const askId = this.#lastAsk;
    this.#kernel.addDeadLetter('noRoute', to, path, body.type);
    const cancelTimer = this.#kernel.after(timeoutMs, () => this.#fail(askId, 'deadlineExceeded'));
    const cancelNotice = this.#kernel.withheld.whenReachable(to, path, () => this.#fail(askId, 'noSuchActor'));
    const cancelDeadline = (): void => {
      cancelTimer();
      cancelNotice();
    };
    this.#outstanding.set(askId, { cell, id, peer: null, to, cancelDeadline });
    cell.asks.set(id, askId);
  }

  #fail(askId: number, code: SendFailureCode, cause?: ThrownError): void {
    const entry = this.#forget(askId);
    if (entry === undefined) return;
    const failure = cause === undefined ? sendFailures[code] : { cause, ...sendFailures[code] };
    this.#kernel.deliver(entry.cell, { type: 'askFailed', id: entry.id, failure });
  }

  #cancel(askId: number): void {
    const entry = this.#outstanding.get(askId);
    if (entry === undefined || entry.peer === null) return;
    this.#kernel.send(entry.peer, entry.cell.self.path, entry.to, [operation.cancel, askId]);
  }

  #forget(askId: number): Outstanding | undefined {
    const entry = this.#outstanding.get(askId);
    if (entry === undefined) return undefined;
    this.#outstanding.delete(askId);
    entry.cell.asks.delete(entry.id);
    entry.cancelDeadline();
    return entry;
  }

  #takeRequest(request: number): Request | undefined {
    const entry = this.#requests.get(request);
    if (entry === undefined) return undefined;
    this.#requests.delete(request);
    entry.cell.requests.delete(request);
    this.#requestOf.get(entry.peer)?.delete(entry.askId);
    return entry;
  }
}
