/**
 * Creates the ports (the I/O interfaces of actors) with which `worker` pods, which run real Node.js code, run in a
 * simulation. The actors that use these ports, such as the container runtime, are the same as in a real-time cluster.
 * See docs/internals/adr/0040-simulated-pods.md.
 */
import { must } from '../../../base/assert.ts';
import { Random } from '../../../base/random.ts';
import { isBroken, noPodFaults, type PodFaults, type RealPod } from '../../../kubernetes/ports/pod-faults.ts';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { SimulatedPods, SocketClient, SocketCommand } from '../../../kubernetes/ports/simulated-pods.ts';
import { inNextTurn } from '../../../platform/nodejs/scopes/real-work.ts';
import { unscoped } from '../../../platform/nodejs/scopes/scope.ts';
import { undoChangesOfPods } from '../../../platform/nodejs/scopes/shared-objects.ts';
import { memberOf } from '../../../runtime/actor/address.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import type { ScopeSimulation } from '../../../runtime/ports/actor-scopes.ts';
import type { SimulatedThread } from '../../../runtime/sim/simulated-thread.ts';
import type { Universe } from '../../../runtime/sim/universe.ts';
import { Network, type NetworkHost } from '../network/network.ts';
import { type BoundSocket, type Router, SocketStack } from '../network/socket-stack.ts';
import type { PodSimulation } from '../simulated-nodejs/event-loop.ts';
import { enterPodSimulation } from '../simulated-nodejs/install.ts';
import { EtcdListener } from './etcd-listener.ts';
import { GatewayListener, gatewayPort } from './gateway-listener.ts';
import { SimulatedNameServer } from './name-server.ts';
import { NodePrograms } from './node-programs.ts';
import type { NodeRoutes } from './node-routes.ts';
import { PodTracer } from './pod-tracer.ts';
import { PodVolumes } from './pod-volumes.ts';
import type { PodWorld } from './pod-world.ts';
import { ServerPods } from './server-pods.ts';
import { StartTimes } from './start-times.ts';

export function openSimulatedPods(universe: Universe, simulation: ScopeSimulation): SimulatedPods {
  return new Pods(universe, simulation);
}

/**
 * A Service gets its endpoints and DNS names a moment after its pod is Ready. That race is not what the `setup` of a
 * test is meant to test. So its DNS queries wait for a short time, and its connections wait until the Service has an
 * endpoint.
 */
const catchUpMs = { step: 20, max: 1_500 };

class Pods implements SimulatedPods, PodWorld {
  readonly simulation: PodSimulation;
  readonly random: Random;
  readonly tracer: PodTracer;
  readonly volumes: PodVolumes;
  readonly starts: StartTimes;
  readonly servers: ServerPods = new ServerPods(this);
  faults = noPodFaults;
  latestRoutes: NodeRoutes | undefined;
  toClient: SimulatedPods['toClient'] = () => {};
  readonly #universe: Universe;
  readonly #names = new SimulatedNameServer((leak) => this.simulation.onLeak(leak));
  readonly #nodes = new Set<NodePrograms>();
  readonly #gateways = new Map<string, NetworkHost>();
  readonly #clients = new Map<number, SocketStack>();
  /**
   * The calls from outside of the simulation that have been queued since its last event. A fork (a copy of a simulation
   * that is made by replaying it) repeats the calls of a test's clients before any others. So those calls have their
   * own list and are always delivered first, which gives both runs the same order.
   */
  readonly #calls = { ofClients: [] as (() => void)[], ofPods: [] as (() => void)[] };
  #lastClient = 0;
  #leave: (() => void) | undefined = enterPodSimulation();
  readonly #undoChanges = undoChangesOfPods();

  constructor(universe: Universe, simulation: ScopeSimulation) {
    this.#universe = universe;
    this.random = universe.random;
    this.volumes = new PodVolumes(universe);
    this.starts = new StartTimes(universe);
    this.tracer = new PodTracer(universe);
    const network = new Network<BoundSocket>({
      random: this.random,
      nowMs: simulation.nowMs,
      schedule: (delayMs, run) => universe.schedule(delayMs, run),
      latencyMs: (from, to) => universe.latencyMs(from, to),
      observe: this.tracer.observe,
      resolve: this.#names.resolve,
    });
    this.simulation = { network, defer: (call) => void this.#calls.ofPods.push(call), ...simulation };
  }

  readonly openNames = this.#names.open;

  readonly openPrograms: SimulatedPods['openPrograms'] = (emit, { path }, args) => {
    const thread = this.#threadOf(path);
    const settings = must(args?.programs, 'a node with this port has programs');
    const node = new NodePrograms(this, { name: memberOf(path), settings, clock: thread.host.clock, emit });
    this.#nodes.add(node);
    return endingWith(thread, {
      handle: (command) => unscoped(() => node.handle(command as never)),
      close: (isKilled) => this.#nodes.delete(node) && node.close(isKilled !== true),
    });
  };

  readonly openListener: SimulatedPods['openListener'] = (emit, { path }) => {
    const { simulation } = this;
    const thread = this.#threadOf(path);
    const address = this.#gateways.get(path)?.address ?? addressIn('10.1', this.#gateways.size + 1);
    const host: NetworkHost = { address, end: `${memberOf(path)}/apiserver`, name: path, serves: 'kubernetes' };
    this.#gateways.set(path, host);
    simulation.network.hosts.set(address, host);
    const random = new Random(this.#universe.seed, path);
    const listener = new GatewayListener({ simulation, host, random, clock: thread.host.clock, router: nowhere }, emit);
    return endingWith(thread, this.#onMaster(memberOf(path), host, listener));
  };

  readonly openEtcd: SimulatedPods['openEtcd'] = (emit, { path }, { host: address }) => {
    const { simulation } = this;
    const thread = this.#threadOf(path);
    const master = memberOf(path);
    // To clients, the replica and its API are one process.
    const host: NetworkHost = { address, end: `${master}/store`, name: master, serves: 'etcd' };
    simulation.network.hosts.set(address, host);
    const random = new Random(this.#universe.seed, path);
    const listener = new EtcdListener({ simulation, host, random, clock: thread.host.clock, router: nowhere }, emit);
    // Otherwise a paused master would still answer the keep-alive pings of HTTP/2.
    thread.onPause = (isPaused) => listener.loop.setPaused(isPaused);
    return endingWith(thread, this.#onMaster(master, host, listener));
  };

  /** As with the balancer, a new connection goes to a master that works and that the pod can reach. */
  gatewaysFor(client: NetworkHost): readonly SocketAddress[] {
    const all = this.random.shuffle([...this.#gateways]);
    const isRunning = (path: string): boolean =>
      this.#universe
        .threads()
        .some(({ name, host }) => host.cellAt(path)?.status === 'running' && !this.#universe.isPaused(name));
    const usable = all.filter(
      ([path, gateway]) => isRunning(path) && !isBroken(this.simulation.network.link(client, gateway)),
    );
    return (usable.length > 0 ? usable : all).map(([, { address }]) => ({ host: address, port: gatewayPort }));
  }

  running(): readonly RealPod[] {
    return [...this.#nodes].flatMap((node) => node.running());
  }

  setFaults(faults: PodFaults): void {
    this.faults = faults;
    this.simulation.network.setRules(faults.rules);
    for (const node of this.#nodes) node.applyPauses();
  }

  nextClient(): number {
    this.#lastClient += 1;
    return this.#lastClient;
  }

  fromClient(client: SocketClient, command: SocketCommand): void {
    const stack = this.#clients.get(client.number) ?? this.#addClient(client);
    const handle = (): void => stack.handle(command);
    const catchesUp = command.type === 'query' && this.starts.areInstant;
    this.#calls.ofClients.push(catchesUp ? () => this.#universe.schedule(catchUpMs.step, handle) : handle);
  }

  deliver(): void {
    const { ofClients, ofPods } = this.#calls;
    if (ofClients.length + ofPods.length === 0) return;
    const calls = [...ofClients.splice(0), ...ofPods.splice(0)];
    this.#universe.schedule(0, () => {
      for (const call of calls) call();
    });
  }

  close(): void {
    if (this.#leave === undefined) return;
    this.servers.close();
    this.#undoChanges();
    inNextTurn(this.#leave);
    this.#leave = undefined;
  }

  /** If only a part of a master dies, its kernel closes the connections. If all its threads do, it has lost power. */
  #onMaster(master: string, host: NetworkHost, listener: Port): Port {
    return {
      handle: (command) => listener.handle(command),
      close: (isKilled) => {
        // This comes after the last thread's death, but before the listener's sockets close.
        this.simulation.defer(() => {
          if (!this.#universe.threads().some(({ name }) => memberOf(name) === master)) host.down = 'powerLoss';
        });
        listener.close(isKilled);
      },
    };
  }

  #addClient(client: SocketClient): SocketStack {
    const { number, name } = client;
    const host = { address: addressIn('10.2', number), end: name, name: `main/${name}` };
    const route: Router = (protocol, to, found) =>
      this.latestRoutes === undefined
        ? found(this.simulation.network.hosts.has(to.host) ? [to] : [])
        : this.latestRoutes.route(host.address, protocol, to, found);
    const router: Router = (protocol, to, found) => {
      const untilMs = this.simulation.nowMs() + catchUpMs.max;
      const tryRoute = (): void =>
        route(protocol, to, (endpoints) =>
          endpoints?.length === 0 && this.starts.areInstant && this.simulation.nowMs() < untilMs
            ? void this.#universe.schedule(catchUpMs.step, tryRoute)
            : found(endpoints),
        );
      tryRoute();
    };
    const stack = new SocketStack(this.simulation.network, host, router, (event) => this.toClient(client, event));
    this.#lastClient = Math.max(this.#lastClient, number);
    this.#clients.set(number, stack);
    return stack;
  }

  #threadOf(path: string): SimulatedThread {
    return must(
      this.#universe.threads().find(({ host }) => host.cellAt(path) !== undefined),
      'a port has a running actor',
    );
  }
}

const nowhere: Router = (_protocol, _to, found) => found([]);

function addressIn(network: string, number: number): string {
  return `${network}.${Math.floor(number / 256)}.${number % 256}`;
}

/** A thread that dies closes no ports. */
function endingWith({ life }: SimulatedThread, port: Port): Port {
  const forget = life.atDeath(() => port.close(true));
  return {
    handle: (command) => port.handle(command),
    close(isKilled) {
      forget();
      port.close(isKilled);
    },
  };
}
