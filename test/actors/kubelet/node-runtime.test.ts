/** The two runtimes of a node at one address. A request to both loses no event of either. */

import { expect, test } from 'vitest';
import { type NodeRuntimeState, nodeRuntimeMachine } from '../../../actors/kubelet/node-runtime.ts';
import { nodeAdditions } from '../../../src/additions/node.ts';
import type { MonotonicMs, WallMs } from '../../../src/base/brand.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import type { ProgramsCommand, ProgramsEvent } from '../../../src/kubernetes/ports/programs-port.ts';
import type { DialItem, RuntimeContainer, RuntimeProtocol } from '../../../src/kubernetes/protocol/runtime.ts';
import type { RuntimeInput } from '../../../src/node/kubelet/container-runtime.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import { Memo } from '../../../src/runtime/actor/memo.ts';
import type { RequestOf } from '../../../src/runtime/actor/protocol.ts';
import { containerConfig } from '../../additions/containers/port/runtime-harness.ts';

type Asks = RuntimeProtocol['asks'];

const from = { path: 'kubelet', incarnation: 1 };
const eventsStream = 900;
const stopLatencyMs = 1_000;
const runMs = 2_000;

const machine = nodeRuntimeMachine(nodeAdditions);

/** A runtime whose port answers at once, except that it measures when the test wants it to. */
class Bench {
  nowMs = 0;
  /** Bodies by request. */
  readonly replies = new Map<number, unknown>();
  /** What was notified of containers, as `name state`. */
  readonly changes: string[] = [];
  /** The items of all sessions. */
  readonly items: DialItem[] = [];
  readonly measuring: number[] = [];
  readonly #state: NodeRuntimeState;
  #lastRequest = 0;

  constructor() {
    const programs = { images: {}, folder: 'folder', volumesFolder: 'volumes' };
    const context = { self: from, random: new Random(1), memo: new Memo(), ...this.#stamp };
    this.#state = machine.init({ handler: 'simulated', programs }, context);
    this.listen(eventsStream);
  }

  listen(stream: number): void {
    this.#take({ type: 'subscribed', from, stream, credit: 1_000, body: { type: 'events', request: null } });
  }

  get #stamp(): { readonly monotonicMs: MonotonicMs; readonly wallMs: WallMs } {
    return { monotonicMs: this.nowMs as MonotonicMs, wallMs: this.nowMs as WallMs };
  }

  /** Returns the number of the request. */
  ask<Type extends keyof Asks>(type: Type, request: RequestOf<Asks[Type]>): number {
    this.#lastRequest += 1;
    const body = { type, request } as never;
    this.#take({ type: 'ask', from, request: this.#lastRequest, timeoutMs: 10_000, body });
    return this.#lastRequest;
  }

  /** Starts a container in a sandbox of its own; returns its id. */
  run(name: string, runtimeHandler: string): string {
    const annotations = {
      'threemaster.dev/stop-latency-ms': String(stopLatencyMs),
      ...(name === 'short' && { 'threemaster.dev/run-ms': String(runMs) }),
    };
    const place = { namespace: 'default', name, uid: `uid-${name}`, attempt: 0, hostname: name, nodeName: 'node' };
    const config = { ...place, annotations, podIp: null, hostAliases: [], runtimeHandler };
    const sandboxId = this.#field(this.ask('runPodSandbox', { config }), 'sandboxId');
    const made = this.ask('createContainer', { sandboxId, config: containerConfig({ name }) });
    const containerId = this.#field(made, 'containerId');
    this.ask('startContainer', { containerId });
    return containerId;
  }

  /** Opens a session and returns its id. */
  subscribe(type: 'dial' | 'exec', request: object): string {
    this.#lastRequest += 1;
    const sessionId = `session-${this.#lastRequest}`;
    const body = { type, request: { sessionId, ...request } };
    this.#take({ type: 'subscribed', from, stream: this.#lastRequest, credit: 100, body });
    return sessionId;
  }

  /** Lets time pass until the sessions want to be woken up. */
  wakeSessions(): void {
    const timers = machine.flush?.(this.#state, this.#stamp).filter((each) => each.type === 'timer') ?? [];
    for (const { key, afterMs } of timers.filter((each) => each.key === 'runtime:sessions')) {
      this.nowMs += afterMs;
      this.#take({ type: 'timer', key });
    }
  }

  get output(): string {
    return this.items.map((item) => ('bytes' in item ? utf8Text(item.bytes) : '')).join('');
  }

  happened(event: ProgramsEvent): void {
    this.#take({ type: 'io', port: 'programs', event });
  }

  #field(request: number, name: string): string {
    return (this.replies.get(request) as Record<string, string>)[name] ?? '';
  }

  #take(input: object): void {
    const effects = machine.step(this.#state, { ...input, ...this.#stamp } as RuntimeInput);
    for (const effect of effects) this.#perform(effect);
  }

  #perform(effect: Effect): void {
    if (effect.type === 'reply') {
      expect(this.replies.has(effect.request)).toBe(false);
      this.replies.set(effect.request, effect.body);
    } else if (effect.type === 'emit' && effect.stream === eventsStream) {
      const { config, state } = effect.body as RuntimeContainer;
      this.changes.push(`${config.name} ${state}`);
    } else if (effect.type === 'emit') this.items.push(effect.body as DialItem);
    else if (effect.type === 'io') this.#command(effect.command as ProgramsCommand);
  }

  #command(command: ProgramsCommand): void {
    if (command.type === 'measure') this.measuring.push(command.id);
    else if ('id' in command) this.happened({ type: 'done', id: command.id });
    else if (command.type === 'start') this.happened({ type: 'started', program: command.program });
  }
}

function benchWithBoth(): { readonly bench: Bench; readonly stop: number } {
  const bench = new Bench();
  bench.run('program', 'worker');
  bench.run('short', 'simulated');
  const stopped = bench.run('stopped', 'simulated');
  bench.nowMs = runMs - stopLatencyMs;
  const stop = bench.ask('stopContainer', { containerId: stopped, graceMs: 30_000 });
  expect(bench.replies.has(stop)).toBe(false);
  // Nobody looks at the timer before the next request: the stop and the run are over when it comes.
  bench.nowMs = runMs;
  bench.changes.length = 0;
  return { bench, stop };
}

test.each(['worker', 'simulated'])('a subscriber that comes after a %s container is told to list', (handler) => {
  const bench = new Bench();
  bench.run('early', handler);
  bench.listen(eventsStream + 1);
  expect(bench.items).toEqual([null]);
});

const bothEnded = ['short exited', 'stopped exited'];

test('events that are due when usage is requested are sent at once, and only the reply waits for the programs', () => {
  const { bench, stop } = benchWithBoth();
  const stats = bench.ask('stats', null);
  expect(bench.replies.get(stop)).toMatchObject({ type: 'done' });
  expect(bench.changes.toSorted()).toEqual(bothEnded);
  expect(bench.replies.has(stats)).toBe(false);
  const [id] = bench.measuring;
  bench.happened({ type: 'measured', id: id ?? 0, readings: [{ program: 1, cpuNanoseconds: 1, memoryBytes: 7 }] });
  expect(bench.replies.get(stats)).toMatchObject({ type: 'done', containers: [{ name: 'program' }] });
});

test.each(['setVolume', 'removeVolumes'] as const)('%s for a pod without a sandbox loses no event', (type) => {
  const { bench, stop } = benchWithBoth();
  const content = { type: 'empty', isMemory: false, sizeLimitBytes: 0 } as const;
  const request = bench.ask(type, { podUid: 'uid-new', name: 'v', content });
  expect(bench.replies.get(stop)).toMatchObject({ type: 'done' });
  expect(bench.changes.toSorted()).toEqual(bothEnded);
  expect(bench.replies.get(request)).toMatchObject({ type: 'done' });
});

test('only a fake pod accepts the clients of a Service through its runtime', () => {
  const bench = new Bench();
  bench.run('real', 'worker');
  bench.run('web', '');
  for (const name of ['real', 'absent', 'web']) bench.subscribe('dial', { podUid: `uid-${name}`, port: 80 });
  expect(bench.items.map(({ type }) => type)).toEqual(['failed', 'failed', 'accepted']);
});

test('a client that was accepted just before the end of a fake pod is answered, and then disconnected', () => {
  const bench = new Bench();
  const containerId = bench.run('web', '');
  const sessionId = bench.subscribe('dial', { podUid: 'uid-web', port: 80 });
  bench.ask('stopContainer', { containerId, graceMs: 0 });
  expect(bench.changes.at(-1)).toBe('web exited');
  bench.ask('sendInput', { sessionId, bytes: utf8('GET / HTTP/1.1\r\n\r\n'), isEnd: false });
  expect(bench.output).toContain('simulated container web of pod default/web: GET /');
  bench.wakeSessions();
  expect(bench.items.map(({ type }) => type)).toEqual(['accepted', 'stdout', 'exited']);
});

test.each(['curl', 'wget', 'nslookup'])(
  '%s in a fake pod fails at once, and names the flag for real programs',
  (name) => {
    const bench = new Bench();
    const streams = { stdin: false, stdout: true, stderr: true, tty: false };
    bench.subscribe('exec', { containerId: bench.run('web', ''), command: [name, 'web'], ...streams });
    expect(bench.output).toMatch(new RegExp(`^${name}: .*fake.*--runtime worker`));
    expect(bench.items.at(-1)).toEqual({ type: 'exited', exitCode: 127 });
  },
);
