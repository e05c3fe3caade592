/**
 * Implements the Forward port, through which the proxy actor does the work of kube-proxy. It listens at the addresses
 * of Services on real sockets, and forwards connections and datagrams to their endpoints.
 */
import { randomInt } from 'node:crypto';
import type { Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import { Random } from '../../../base/random.ts';
import {
  type ForwardCommand,
  type ForwardEvent,
  type HealthCheck,
  healthAddress,
} from '../../../kubernetes/ports/forward-port.ts';
import { type Route, type RouteChanges, routeKey } from '../../../kubernetes/ports/routes.ts';
import type { TunnelCredentials } from '../../../kubernetes/ports/tunnel-port.ts';
import { RouteTable } from '../../../node/network/route-table.ts';
import type { Address } from '../../../runtime/actor/address.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import { reset } from '../../nodejs/sockets/resets.ts';
import { HealthListener } from './health-listener.ts';
import { listenersMax } from './limits.ts';
import type { Listener } from './listener.ts';
import { TcpListener } from './tcp-listener.ts';
import { UdpListener } from './udp-listener.ts';

/** The arguments of an actor whose connections can lead to other machines. */
interface ForwarderArgs {
  readonly tunnel?: TunnelCredentials;
}

export function openForwarder(
  emit: (event: ForwardEvent) => void,
  _self?: Address,
  { tunnel }: ForwarderArgs = {},
): Port<ForwardCommand> {
  const forwarder = new Forwarder(emit, tunnel ?? null);
  return { handle: (command) => forwarder.handle(command), close: () => forwarder.close() };
}

class Forwarder {
  readonly #emit: (event: ForwardEvent) => void;
  readonly #tunnel: TunnelCredentials | null;
  readonly #table = new RouteTable(new Random(randomInt(2 ** 32)));
  /** The listeners by address, including those that are starting. */
  readonly #listeners = new Map<string, Listener>();
  readonly #sockets = new Set<Socket>();
  /** The addresses at which listening has failed. */
  readonly #failed = new Set<string>();
  /** The health check servers by address, including those that are starting. */
  readonly #checks = new Map<string, HealthListener>();
  #wantedChecks: readonly HealthCheck[] = [];

  constructor(emit: (event: ForwardEvent) => void, tunnel: TunnelCredentials | null) {
    this.#emit = emit;
    this.#tunnel = tunnel;
  }

  handle(command: ForwardCommand): void {
    switch (command.type) {
      case 'setRoutes':
        return this.#setRoutes(command.changes);
      case 'setChecks':
        return this.#setChecks(command.checks);
      case 'retry':
        this.#setChecks(this.#wantedChecks);
        return this.#retry();
    }
  }

  close(): void {
    for (const listener of this.#listeners.values()) listener.close();
    for (const socket of this.#sockets) reset(socket);
    for (const check of this.#checks.values()) check.close();
  }

  #setRoutes(changes: RouteChanges): void {
    this.#table.apply(changes);
    const gone = changes.isWhole ? [...this.#listeners.keys()] : changes.removed;
    for (const key of gone) if (this.#table.get(key) === undefined) this.#stop(key);
    for (const route of changes.set) this.#set(route);
    this.#retry();
  }

  #set(route: Route): void {
    const key = routeKey(route);
    if (route.endpoints.length === 0) this.#stop(key);
    else if (this.#listeners.has(key)) this.#listeners.get(key)?.changed(route);
    else this.#listen(route, key);
  }

  #retry(): void {
    const failed = [...this.#failed];
    for (const key of failed) {
      const route = this.#table.get(key);
      if (route === undefined || route.endpoints.length === 0) this.#failed.delete(key);
      else if (!this.#listeners.has(key)) this.#listen(route, key);
    }
  }

  #listen({ protocol, host, port }: Route, key: string): void {
    let listener: Listener | undefined;
    const options = {
      host,
      port,
      sockets: this.#sockets,
      tunnel: this.#tunnel,
      choose: (client: () => string) => {
        const { affinityMs = 0, sources } = this.#table.get(key) ?? {};
        const isSameForAll = affinityMs === 0 && sources === undefined;
        return this.#table.choose(key, isSameForAll ? '' : client(), performance.now()) ?? [];
      },
      listening: () => {
        this.#failed.delete(key);
        this.#emit({ type: 'listening', address: key });
      },
      failed: (code: string) => {
        // A listener that was stopped before it could listen reports nothing.
        if (this.#listeners.get(key) !== listener) return;
        this.#listeners.delete(key);
        this.#failed.add(key);
        this.#emit({ type: 'failed', address: key, code });
      },
      troubled: (code: string) => this.#emit({ type: 'failed', address: key, code }),
    };
    if (this.#listeners.size >= listenersMax) return options.failed('LIMIT');
    listener = protocol === 'tcp' ? new TcpListener(options) : new UdpListener(options);
    this.#listeners.set(key, listener);
  }

  #stop(key: string): void {
    this.#failed.delete(key);
    const listener = this.#listeners.get(key);
    if (listener === undefined) return;
    this.#listeners.delete(key);
    listener.close();
  }

  #setChecks(checks: readonly HealthCheck[]): void {
    this.#wantedChecks = checks;
    const wanted = new Map(checks.map((check) => [healthAddress(check), check]));
    for (const [key, listener] of this.#checks) {
      const check = wanted.get(key);
      if (check !== undefined) listener.check = check;
      else {
        listener.close();
        this.#checks.delete(key);
      }
      wanted.delete(key);
    }
    for (const [address, check] of wanted) {
      const listening = (): void => this.#emit({ type: 'listening', address });
      const failed = (code: string): void => {
        this.#checks.delete(address);
        this.#emit({ type: 'failed', address, code });
      };
      this.#checks.set(address, new HealthListener(check, listening, failed));
    }
  }
}
