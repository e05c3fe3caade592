/**
 * Carries out the effects that an actor returns from a step (actor/effect.ts), by passing each one to the responsible
 * part of the host. A `Cell` is the host's state for that actor.
 */

import { assert, must, unreachable } from '../../base/assert.ts';
import type { Effect } from '../actor/effect.ts';
import type { ActorSpec, Cell, Child } from './cell.ts';
import { operation } from './delivery/envelope.ts';
import type { HostParts } from './host-parts.ts';
import type { Kernel } from './kernel.ts';

/** Performs one effect of `cell`. Throws InvariantError if the effect is invalid, which is a fault of the actor. */
export function perform(parts: HostParts, cell: Cell, effect: Effect): void {
  const { asks, streams, watches, children, kernel } = parts;
  switch (effect.type) {
    case 'send':
      return tell(kernel, cell, effect);
    case 'ask':
      assert(!cell.asks.has(effect.id), 'ask id in use', { id: effect.id, actor: cell.self.path });
      return asks.ask(cell, effect);
    case 'cancelAsk':
      return asks.cancelAsk(cell, effect.id);
    case 'reply':
      return asks.reply(cell, effect.request, effect.body);
    case 'refuse':
      return asks.failRequest(effect.request, effect.code, effect.cause);
    case 'subscribe':
      assert(!cell.subscriptions.has(effect.id), 'subscription id in use', { id: effect.id, actor: cell.self.path });
      return streams.subscribe(cell, effect);
    case 'credit':
      return streams.grantCredit(cell, effect.id, effect.messages);
    case 'unsubscribe':
      return streams.unsubscribe(cell, effect.id);
    case 'emit':
      return streams.emit(cell, effect.stream, effect.body);
    case 'end':
      return streams.end(cell, effect.stream, effect.reason, effect.cause);
    case 'watch':
      return watches.watch(cell, effect.path);
    case 'unwatch':
      return watches.unwatch(cell, effect.path);
    case 'timer':
      return setTimer(kernel, cell, effect);
    case 'cancelTimer':
      cell.timers.get(effect.key)?.cancel();
      cell.timers.delete(effect.key);
      return;
    case 'io':
      return must(cell.ports.get(effect.port), `no port ${effect.port}`).handle(effect.command);
    case 'spawn':
      return children.spawn(cell, childSpec(cell, effect), effect.thread);
    case 'reconfigure':
      return withChild(kernel, cell, effect.path, (child) => children.reconfigure(child, effect.args));
    case 'stop':
      return stopActor(parts, cell, effect.path);
    case 'stopChildren':
      return children.stopAll(cell);
    case 'exit':
      return parts.lifecycle.exit(cell);
    case 'crash':
      cell.hasCrashedLate = effect.hasStarted === true;
      throw effect.error;
    case 'deadLetter':
      return kernel.addDeadLetter(effect.reason, cell.self.path, effect.from, effect.body);
    case 'log':
      return kernel.logEntry(cell, effect.level, effect.message, effect.fields ?? {});
    case 'metric':
      kernel.metrics.set(effect.name, effect.value);
      return;
    default:
      return unreachable(effect);
  }
}

function tell(kernel: Kernel, cell: Cell, { to, body, overflow }: Extract<Effect, { type: 'send' }>): void {
  const { path, incarnation } = cell.self;
  const peer = kernel.routeOf(to);
  if (peer === undefined) return kernel.addDeadLetter('noRoute', to, path, body.type);
  const offer = kernel.send(peer, path, to, [operation.tell, to, path, incarnation, body], overflow);
  if (offer !== 'taken' && offer !== 'lost')
    kernel.addDeadLetter(offer === 'replaced' ? 'displaced' : 'mailboxFull', to, path, body.type);
}

function setTimer(kernel: Kernel, cell: Cell, { key, afterMs, tellsLag }: Extract<Effect, { type: 'timer' }>): void {
  assert(afterMs >= 0, 'a timer is set for later');
  cell.timers.get(key)?.cancel();
  const dueMs = kernel.stamp.monotonicMs + afterMs;
  const cancel = kernel.after(afterMs, () => {
    const timer = cell.timers.get(key);
    if (timer?.cancel !== cancel) return;
    timer.hasFired = true;
    const watchedLagMs = tellsLag === true ? kernel.watchedLagMs(cell) : 0;
    kernel.deliver(cell, { type: 'timer', key, lateMs: kernel.lateBy(dueMs), watchedLagMs });
  });
  cell.timers.set(key, { cancel, hasFired: false });
}

function childSpec(parent: Cell, { path, role, args, supervision }: Extract<Effect, { type: 'spawn' }>): ActorSpec {
  const seed = parent.context.random.uint32();
  const { usesTcp } = parent.spec;
  const optional = { ...(supervision && { supervision }), ...(usesTcp && { usesTcp }) };
  return { path, role, args, incarnation: 1, parent: parent.self.path, seed, ...optional };
}

function stopActor({ kernel, lifecycle, children, stops }: HostParts, cell: Cell, path: string | undefined): void {
  if (path === undefined) lifecycle.end(cell, 'stopped');
  else if (path === cell.self.path) stops.stop(path);
  else withChild(kernel, cell, path, (child) => children.stop(child));
}

/** Does nothing if the child has ended already. */
function withChild(kernel: Kernel, { children, self }: Cell, path: string, use: (child: Child) => void): void {
  const child = children.get(path);
  if (child !== undefined) return use(child);
  assert(kernel.cellAt(path) === undefined, 'an actor controls only itself and its children', {
    actor: self.path,
    path,
  });
}
