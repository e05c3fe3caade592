/**
 * Runs a real program, such as PostgreSQL, in lockstep: a preloaded library forwards its system calls to this class,
 * and the program runs only while a method of this class waits for its next call. These methods are synchronous, so no
 * virtual time passes while the program computes. library/lockstep.h describes the protocol.
 */
import { constants } from 'node:os';
import type { ToolCall } from '../server.ts';
import type { Resource } from './calls.ts';
import { type Answer, type Call, done, doubles, errno, errorNumberOf, killedExitCode, postedCalls } from './calls.ts';
import { Channel, type Command } from './channel.ts';
import { Handles } from './handles.ts';
import { pipeEnds, standardInput, standardOutput } from './pipes.ts';
import type { PodFiles } from './pod-files.ts';

export interface ServerClock {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

export interface SocketHost {
  /** Returns the handle for an accepted socket. */
  add(resource: Resource, pid: number): number;
  /** Lets the program run if the events of the resource have changed. */
  changed(resource: Resource): void;
}

export interface Network {
  socket(host: SocketHost): Resource;
  resolve(name: string): Answer | Promise<Answer>;
}

export type Outcome =
  | { readonly type: 'exited'; readonly exitCode: number }
  /** The program never waited. `work` is what its hook `current_work` has said. */
  | { readonly type: 'stuck'; readonly work: string }
  | { readonly type: 'failed'; readonly error: unknown };

export interface LockstepOptions extends Command, Pick<ToolCall, 'seed' | 'input'> {
  /** True if time also passes while the program computes. */
  readonly hasRealTime: boolean;
  /** True if its random bytes are the machine's. */
  readonly hasRealChance: boolean;
  readonly now: () => ServerClock;
  readonly network: Network;
  /** Null if the program has no container. */
  readonly files: PodFiles | null;
  readonly output: (stream: 'stdout' | 'stderr', bytes: Buffer) => void;
  /** Gets what the hooks of the program have to say. */
  readonly onRemark?: ((text: string, pid: number) => void) | undefined;
  /** Is told of a call that has failed only because it is not simulated. */
  readonly onRefusal: (what: string) => void;
  /** Is told the monotonic time at which the program wants a `tick`. */
  readonly onIdle: (wakeMs: number) => void;
  readonly onEnd: (outcome: Outcome) => void;
}

const firstPid = 1;
const later = -10_000;
const neverUs = 2 ** 52;
const stuckMark = 'lockstep is stuck: ';

export class LockstepProcess implements SocketHost {
  readonly handles = new Handles();
  readonly #options: LockstepOptions;
  readonly #channel: Channel;
  /** Pairs of a subject and a value, for the next reply. */
  readonly #changes: number[] = [];
  /** The last call of each task that ends later. A killed task can leave one behind, and its number is used again. */
  readonly #awaited = new Map<number, Call>();
  /** The results of the calls that have ended later, by task. */
  readonly #results = new Map<number, Answer>();
  #state: 'running' | 'idle' | 'ended' = 'running';

  /** The program does nothing before `start`. Throws ServerError if the machine cannot start it. */
  constructor(options: LockstepOptions) {
    this.#options = options;
    this.#channel = new Channel(options);
    this.add(standardInput(options.input), firstPid);
    for (const stream of ['stdout', 'stderr'] as const)
      this.add(
        standardOutput((bytes) => options.output(stream, bytes)),
        firstPid,
      );
  }

  start(): void {
    this.#run();
  }

  tick(): void {
    this.#wake(true);
  }

  signal(name: NodeJS.Signals): void {
    this.#changes.push(0, constants.signals[name]);
    this.#wake();
  }

  /** Leaves its handles open, because a container that has died must make no further calls. */
  kill(): void {
    this.#state = 'ended';
    this.#channel.close();
  }

  /** Waits in real time. */
  gone(): Promise<void> {
    return this.#channel.gone();
  }

  add(resource: Resource, pid: number): number {
    return this.handles.add(resource, pid);
  }

  changed(resource: Resource): void {
    this.handles.touch(resource);
    this.#wake();
  }

  #wake(isDue = false): void {
    if (this.#state !== 'idle' || !(this.#hasChanges() || isDue)) return;
    this.#state = 'running';
    this.#reply(0);
    this.#run();
  }

  #hasChanges(): boolean {
    for (const each of this.handles.takeChanges()) this.#changes.push(each);
    return this.#changes.length > 0;
  }

  #run(): void {
    try {
      while (this.#state === 'running') {
        const call = this.#channel.receive();
        if (call === null) this.#end(this.#outcomeOfCrash());
        else this.#serve(call);
      }
    } catch (error) {
      this.#end({ type: 'failed', error });
    }
  }

  #outcomeOfCrash(): Outcome {
    const [words = '', work] = this.#channel.lastWords().split(stuckMark);
    if (words !== '') this.#options.output('stderr', Buffer.from(words));
    return work === undefined ? { type: 'exited', exitCode: killedExitCode } : { type: 'stuck', work };
  }

  #end(outcome: Outcome): void {
    this.kill();
    this.#options.onEnd(outcome);
  }

  #serve(call: Call): void {
    if (call.name === 'exit') return this.#end({ type: 'exited', exitCode: call.a });
    if (call.name === 'idle') return this.#rest(call.a);
    let answer: Answer | Promise<Answer>;
    try {
      answer = this.#answer(call);
    } catch (error) {
      answer = -errorNumberOf(error);
    }
    if (postedCalls.has(call.name)) return;
    if (!(answer instanceof Promise)) return this.#reply(answer);
    this.#awaited.set(call.task, call);
    this.#reply(later);
    answer
      .catch((error: unknown) => -errorNumberOf(error))
      .then((result) => {
        if (this.#awaited.get(call.task) !== call) return;
        this.#results.set(call.task, result);
        this.#changes.push(-1 - call.task, 0);
        this.#wake();
      })
      .catch((error: unknown) => this.#end({ type: 'failed', error }));
  }

  #answer(call: Call): Answer | Promise<Answer> {
    const { name, pid, a, bytes } = call;
    const { handles } = this;
    const options = this.#options;
    switch (name) {
      case 'hello':
        return doubles([options.seed, Number(options.hasRealTime), Number(options.hasRealChance)]);
      case 'collect':
        return this.#results.get(call.task) ?? 0;
      case 'refresh':
        return 0;
      case 'pipe':
        return doubles(pipeEnds((end) => handles.touch(end)).map((end) => handles.add(end, pid)));
      case 'socket':
        return handles.add(options.network.socket(this), pid);
      case 'resolve':
        return options.network.resolve(bytes.toString());
      case 'open':
        return options.files === null ? -errno.ENOSYS : handles.add(options.files.open(call), pid);
      case 'close':
        return done(handles.release(a, pid));
      case 'fork':
        return done(handles.inherit(pid, a));
      case 'gone':
        return done(handles.releaseAll(a));
      case 'remark':
        return done(options.onRemark?.(bytes.toString(), pid));
      case 'refused':
        return done(options.onRefusal(bytes.toString()));
      default:
        return a === 0 ? (options.files?.handle(call) ?? -errno.ENOSYS) : this.#useHandle(call);
    }
  }

  #useHandle(call: Call): Answer | Promise<Answer> {
    const resource = this.handles.get(call.a);
    if (resource === undefined) return -errno.EBADF;
    this.handles.touch(resource);
    return resource.handle(call);
  }

  #rest(wakeUs: number): void {
    // The posted calls can have changed a resource.
    if (this.#hasChanges()) return this.#reply(0);
    this.#state = 'idle';
    this.#options.onIdle(wakeUs < neverUs ? wakeUs / 1_000 : Infinity);
  }

  #reply(answer: Answer): void {
    this.#hasChanges();
    const changes = this.#changes.splice(0);
    const { monotonicMs, wallMs } = this.#options.now();
    const times = [Math.round(monotonicMs * 1_000), Math.round(wallMs * 1_000)];
    const isNumber = typeof answer === 'number';
    const length = isNumber ? 0 : answer.length;
    const head = doubles([isNumber ? answer : length, ...times, changes.length / 2, length, ...changes]);
    this.#channel.send(isNumber ? head : Buffer.concat([head, answer]));
  }
}
