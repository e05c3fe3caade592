/**
 * The balancer with scripted masters: the target of the next connection when masters start, stop responding, die and
 * are replaced.
 */
import { type Observable, of } from 'rxjs';
import { expect, test } from 'vitest';
import { balancerActor } from '../../../actors/balancer/balancer.ts';
import type { BalancerArgs } from '../../../src/cluster/actor-args/balancer.ts';
import type { RelayCommand, RelayEvent } from '../../../src/kubernetes/ports/relay-port.ts';
import type { ApiServerProtocol } from '../../../src/kubernetes/protocol/apiserver.ts';
import type { GatewayProtocol } from '../../../src/kubernetes/protocol/gateway.ts';
import type { Actor } from '../../../src/runtime/actor/actor.ts';
import type { OpenPort } from '../../../src/runtime/actor/port.ts';
import { defineRole } from '../../../src/runtime/actor/role.ts';
import { replies } from '../../../src/runtime/actor/serving.ts';
import { Universe } from '../../../src/runtime/sim/universe.ts';

interface Master {
  isReady: boolean;
  isAtLeader: boolean;
  hasStore: boolean;
}

const probeMs = 100;

class Balanced {
  readonly universe = new Universe({ seed: 1 });
  readonly commands: RelayCommand[] = [];
  /** The commands that name the actors of the backends. They are not among `commands`. */
  readonly namings: RelayCommand[] = [];
  readonly masters = new Map<string, Master>();
  /** The number of readiness checks. */
  checks = 0;
  #emit: (event: RelayEvent) => void = () => {};
  #connections = 0;

  constructor(names: readonly string[]) {
    const tcp: OpenPort = (emit) => {
      this.#emit = emit as (event: RelayEvent) => void;
      return {
        handle: (command) => {
          const { type } = command as RelayCommand;
          (type === 'backends' ? this.namings : this.commands).push(command as RelayCommand);
          if (type === 'listen') this.#emit({ type: 'listening', host: '127.0.0.1', port: 6443 });
        },
        close: () => {},
      };
    };
    this.universe.startThread('balancer', [defineRole({ name: 'balancer', actor: balancerActor, ports: { tcp } })]);
    for (const name of names) this.#startMaster(name);
    this.universe
      .thread('balancer')
      ?.host.start({ path: 'balancer', role: 'balancer', args: this.args(names), incarnation: 1 });
  }

  args(names: readonly string[]): BalancerArgs {
    const masters = names.map((name) => ({ name, gateway: `${name}/gateway`, apiServer: `${name}/apiserver` }));
    return { host: '127.0.0.1', port: 0, masters, probeMs };
  }

  tell(event: RelayEvent): void {
    this.#emit(event);
  }

  /** Opens a connection; returns the master that gets it. */
  connect(): string {
    this.#connections += 1;
    this.#emit({ type: 'accepted', connection: this.#connections });
    this.universe.runFor(5);
    const last = this.commands.at(-1);
    return last?.type === 'join' ? last.backend : String(last?.type);
  }

  #startMaster(name: string): void {
    const state: Master = { isReady: true, isAtLeader: false, hasStore: true };
    this.masters.set(name, state);
    const gateway: Actor = (inputs$) =>
      replies<GatewayProtocol, 'address'>(inputs$, 'address', () => of({ host: name, port: 1 }));
    const readiness$ = (): Observable<never> => {
      this.checks += 1;
      return of({ ...state }) as unknown as Observable<never>;
    };
    const apiserver: Actor = (inputs$) => replies<ApiServerProtocol, 'readiness'>(inputs$, 'readiness', readiness$);
    const roles = [
      defineRole({ name: 'gateway', actor: gateway }),
      defineRole({ name: 'apiserver', actor: apiserver }),
    ];
    const paths = [`${name}/gateway`, `${name}/apiserver`];
    this.universe.startThread(name, roles);
    this.universe.connect('balancer', ['balancer'], name, paths);
    for (const path of paths) {
      const role = path.split('/')[1] as string;
      this.universe.thread(name)?.host.start({ path, role, args: null, incarnation: 1 });
    }
  }
}

test('connections are balanced across the ready masters, and to the leader when it is known', () => {
  const balanced = new Balanced(['a', 'b']);
  expect(balanced.connect()).toBe('listen');
  expect(balanced.namings).toMatchObject([{ actors: { a: ['a/gateway', 'a/apiserver'] } }]);
  balanced.universe.runFor(100);
  expect(balanced.commands.at(-1)).toMatchObject({ type: 'join', connection: 1 });
  expect(new Set([balanced.connect(), balanced.connect()])).toEqual(new Set(['a', 'b']));
  Object.assign(balanced.masters.get('b') as Master, { isAtLeader: true });
  balanced.universe.runFor(300);
  expect([balanced.connect(), balanced.connect()]).toEqual(['b', 'b']);
});

test('a connection waits for the only master while it is busy, and is refused after a long wait', () => {
  const balanced = new Balanced(['a']);
  const { universe, commands } = balanced;
  const master = balanced.masters.get('a') as Master;
  universe.runFor(100);
  master.isReady = false;
  universe.runFor(300);
  balanced.connect();
  universe.runFor(5_000);
  expect(commands.filter(({ type }) => type !== 'listen')).toEqual([]);
  master.isReady = true;
  universe.runFor(300);
  expect(commands.at(-1)).toMatchObject({ type: 'join', connection: 1, backend: 'a' });
  master.isReady = false;
  universe.runFor(300);
  balanced.connect();
  universe.runFor(8_000);
  expect(commands.at(-1)).toEqual({ type: 'refuse', connection: 2 });
  balanced.connect();
  universe.thread('balancer')?.host.stop('balancer');
  universe.runFor(10);
  expect(commands.slice(-2)).toContainEqual({ type: 'refuse', connection: 3 });
});

test('masters are checked less often while nobody connects', () => {
  const balanced = new Balanced(['a']);
  const checksInASecond = (): number => {
    const before = balanced.checks;
    balanced.universe.runFor(1_000);
    return balanced.checks - before;
  };
  balanced.universe.runFor(100);
  balanced.connect();
  expect(checksInASecond()).toBe(10);
  balanced.universe.runFor(10_000);
  expect(checksInASecond()).toBeLessThan(4);
  balanced.connect();
  balanced.universe.runFor(400);
  expect(checksInASecond()).toBe(10);
});

test('an unready master gets no connections until it is ready again', () => {
  const balanced = new Balanced(['a', 'b']);
  balanced.universe.runFor(100);
  Object.assign(balanced.masters.get('a') as Master, { isReady: false });
  balanced.universe.runFor(300);
  expect([balanced.connect(), balanced.connect()]).toEqual(['b', 'b']);
  Object.assign(balanced.masters.get('a') as Master, { isReady: true });
  balanced.universe.runFor(300);
  expect(new Set([balanced.connect(), balanced.connect()])).toEqual(new Set(['a', 'b']));
});

test('the connections of a master that died are reset, and it gets no more', () => {
  const balanced = new Balanced(['a', 'b']);
  balanced.universe.runFor(100);
  balanced.universe.killThread('a');
  balanced.universe.runFor(300);
  expect(balanced.commands).toContainEqual({ type: 'reset', backend: 'a' });
  expect([balanced.connect(), balanced.connect()]).toEqual(['b', 'b']);
});

test('removed masters get no new connections, and added ones do', () => {
  const balanced = new Balanced(['a', 'b', 'c']);
  const { universe } = balanced;
  universe.runFor(100);
  universe.thread('balancer')?.host.reconfigure('balancer', balanced.args(['c']));
  universe.runFor(100);
  expect([balanced.connect(), balanced.connect()]).toEqual(['c', 'c']);
  universe.thread('balancer')?.host.reconfigure('balancer', balanced.args(['c', 'a']));
  universe.runFor(100);
  expect(new Set([balanced.connect(), balanced.connect()])).toEqual(new Set(['a', 'c']));
});

test('connections move from a master without store contact to one with it', () => {
  const balanced = new Balanced(['a', 'b']);
  balanced.universe.runFor(100);
  const resets = (): readonly RelayCommand[] => balanced.commands.filter(({ type }) => type === 'reset');
  Object.assign(balanced.masters.get('a') as Master, { hasStore: false });
  balanced.universe.runFor(3_000);
  expect([balanced.connect(), balanced.connect()]).toEqual(['b', 'b']);
  expect(resets()).toEqual([]);
  balanced.universe.runFor(3_000);
  expect(resets()).toEqual([{ type: 'reset', backend: 'a' }]);
});

test('connections stay in place while no master reaches the store', () => {
  const balanced = new Balanced(['a', 'b']);
  balanced.universe.runFor(100);
  for (const state of balanced.masters.values()) state.hasStore = false;
  balanced.universe.runFor(10_000);
  expect(balanced.commands.filter(({ type }) => type === 'reset')).toEqual([]);
  expect(new Set([balanced.connect(), balanced.connect()])).toEqual(new Set(['a', 'b']));
});

test('a master that does not answer any more loses its connections, too', () => {
  const balanced = new Balanced(['a', 'b']);
  balanced.universe.runFor(100);
  balanced.universe.setFaults([{ from: 'balancer', to: 'a', drop: 1 }]);
  balanced.universe.runFor(20_000);
  expect(balanced.commands).toContainEqual({ type: 'reset', backend: 'a' });
  expect([balanced.connect(), balanced.connect()]).toEqual(['b', 'b']);
});

test('a stopping balancer accepts no connections, and ends once the open ones have drained', () => {
  const balanced = new Balanced(['a']);
  balanced.universe.runFor(500);
  expect(balanced.connect()).toBe('a');
  const host = balanced.universe.thread('balancer')?.host;
  host?.stop('balancer');
  balanced.universe.runFor(1_000);
  expect(balanced.commands.at(-1)).toEqual({ type: 'drain' });
  expect(host?.cellAt('balancer')).toBeDefined();
  balanced.tell({ type: 'drained' });
  balanced.universe.runFor(10);
  expect(host?.cellAt('balancer')).toBeUndefined();
});
