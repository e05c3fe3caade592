/** Carries out the effects of one step, in order. */

import { assert, must, unreachable } from '../../base/assert.ts';
import type { Effect } from '../actor/effect.ts';
import type { ActorSpec, Cell, Child, LogEntry } from './cell.ts';
import type { AskTable } from './delivery/ask-table.ts';
import { operation } from './delivery/envelope.ts';
import type { StreamTable } from './delivery/stream-table.ts';
import type { EndReason } from './host-world.ts';
import type { Kernel } from './kernel.ts';
import type { Children } from './supervision/children.ts';
import type { DeathWatches } from './supervision/death-watches.ts';
import type { Stops } from './supervision/stops.ts';

/** The methods of a host that only effects use. */
interface EffectHost extends Kernel {
  readonly metrics: Map<string, number>;
  end(cell: Cell, reason: EndReason): void;
  exit(cell: Cell): void;
  lateBy(dueMs: number): number;
  watchedLagMs(cell: Cell): number;
  logEntry(cell: Cell, level: LogEntry['level'], message: string, fields: LogEntry['fields']): void;
}

export interface EffectTables {
  readonly asks: AskTable;
  readonly streams: StreamTable;
  readonly watches: DeathWatches;
  readonly children: Children;
  readonly stops: Stops;
  readonly host: EffectHost;
}

/** Performs one effect of `cell`. Throws InvariantError if the effect is invalid, which is a fault of the actor. */
export function perform(tables: EffectTables, cell: Cell, effect: Effect): void {
  const { asks, streams, watches, children, host } = tables;
  switch (effect.type) {
    case 'send':
      return tell(host, cell, effect);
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
      return setTimer(host, cell, effect);
    case 'cancelTimer':
      cell.timers.get(effect.key)?.cancel();
      cell.timers.delete(effect.key);
      return;
    case 'io':
      return must(cell.ports.get(effect.port), `no port ${effect.port}`).handle(effect.command);
    case 'spawn':
      return children.spawn(cell, childSpec(cell, effect), effect.thread);
    case 'reconfigure':
      return withChild(host, cell, effect.path, (child) => children.reconfigure(child, effect.args));
    case 'stop':
      return stopActor(tables, cell, effect.path);
    case 'stopChildren':
      return children.stopAll(cell);
    case 'exit':
      return host.exit(cell);
    case 'crash':
      cell.hasCrashedLate = effect.hasStarted === true;
      throw effect.error;
    case 'deadLetter':
      return host.addDeadLetter(effect.reason, cell.self.path, effect.from, effect.body);
    case 'log':
      return host.logEntry(cell, effect.level, effect.message, effect.fields ?? {});
    case 'metric':
      host.metrics.set(effect.name, effect.value);
      return;
    default:
      return unreachable(effect);
  }
}

function tell(host: EffectHost, cell: Cell, { to, body, overflow }: Extract<Effect, { type: 'send' }>): void {
  const { path, incarnation } = cell.self;
  const peer = host.routeOf(to);
  if (peer === undefined) return host.addDeadLetter('noRoute', to, path, body.type);
  const offer = host.send(peer, path, to, [operation.tell, to, path, incarnation, body], overflow);
  if (offer !== 'taken' && offer !== 'lost')
    host.addDeadLetter(offer === 'replaced' ? 'displaced' : 'mailboxFull', to, path, body.type);
}

function setTimer(host: EffectHost, cell: Cell, { key, afterMs, tellsLag }: Extract<Effect, { type: 'timer' }>): void {
  assert(afterMs >= 0, 'a timer is set for later');
  cell.timers.get(key)?.cancel();
  const dueMs = host.stamp.monotonicMs + afterMs;
  const cancel = host.after(afterMs, () => {
    const timer = cell.timers.get(key);
    if (timer?.cancel !== cancel) return;
    timer.hasFired = true;
    const watchedLagMs = tellsLag === true ? host.watchedLagMs(cell) : 0;
    host.deliver(cell, { type: 'timer', key, lateMs: host.lateBy(dueMs), watchedLagMs });
  });
  cell.timers.set(key, { cancel, hasFired: false });
}

function childSpec(parent: Cell, { path, role, args, supervision }: Extract<Effect, { type: 'spawn' }>): ActorSpec {
  const seed = parent.context.random.uint32();
  const { usesTcp } = parent.spec;
  const optional = { ...(supervision && { supervision }), ...(usesTcp && { usesTcp }) };
  return { path, role, args, incarnation: 1, parent: parent.self.path, seed, ...optional };
}

function stopActor({ host, children, stops }: EffectTables, cell: Cell, path: string | undefined): void {
  if (path === undefined) host.end(cell, 'stopped');
  else if (path === cell.self.path) stops.stop(path);
  else withChild(host, cell, path, (child) => children.stop(child));
}

/** Does nothing if the child has ended already. */
function withChild(host: EffectHost, { children, self }: Cell, path: string, use: (child: Child) => void): void {
  const child = children.get(path);
  if (child !== undefined) return use(child);
  assert(host.cellAt(path) === undefined, 'an actor controls only itself and its children', { actor: self.path, path });
}
