/**
 * The actor that the stress workload `actors` spawns to test the runtime. Each message carries a script, a list of
 * steps that this actor runs, and it notes all that it does in a journal. The package ships it as a bundle of its own,
 * because actors are loaded from modules.
 */
import { catchError, defer, EMPTY, filter, map, mergeMap, range, Subscription, take } from 'rxjs';
import { parentOf } from '../../../../runtime/actor/address.ts';
import { resultsOf$ } from '../../../../runtime/spawned/behaviour.ts';
import type { ActorBehaviour, ActorContext, ActorDefinition } from '../../../../runtime/spawned/define-actor.ts';
import { defineActor } from '../../../../runtime/spawned/definitions.ts';
import type { ActorSettings } from '../../core/actors/episode.ts';
import type { Note, Verb } from '../../core/actors/journal.ts';
import type { Step } from '../../core/actors/script.ts';
import { journalWriter } from './journal-channel.ts';
import { type Message, Player, type Reply } from './player.ts';
import { type ScriptedArgs, scriptedCrash, spawnOptions } from './spawning.ts';

class Incarnation {
  readonly #context: ActorContext<ScriptedArgs>;
  readonly #settings: ActorSettings;
  readonly #note: (note: Note) => void;
  readonly #player: Player;
  #inProgress = 0;

  constructor(context: ActorContext<ScriptedArgs>) {
    const { name, args, random, actor, spawn, sleep, signal } = context;
    const id = `${name}#${random.uint32().toString(36)}`;
    const write = journalWriter(args.journal);
    const watches = new Subscription();
    this.#context = context;
    this.#settings = args.actors.find(({ path }) => path === name) as ActorSettings;
    this.#note = (note) => write(id, note);
    this.#player = new Player(id, {
      actor,
      sleep,
      spawn: (path, thread, call) =>
        spawn(path.slice(name.length + 1), scripted, spawnOptions(args, path, thread, call)),
      note: this.#note,
      act: (step) => this.#act(step),
      keep: (watch) => watches.add(watch),
    });
    this.#note({ type: 'started', path: name, spawn: args.spawn });
    signal.addEventListener('abort', () => {
      this.#note({ type: 'aborted' });
      watches.unsubscribe();
    });
  }

  start(): ActorBehaviour | Promise<ActorBehaviour> {
    const { name, args, sleep } = this.#context;
    const { startMs } = this.#settings;
    for (const { path, thread } of args.actors) if (parentOf(path) === name) void this.#player.spawn(path, thread);
    return startMs === 0 ? this.#behaviour() : sleep(startMs).then(() => this.#behaviour());
  }

  #behaviour(): ActorBehaviour {
    const { concurrency, hookMs, heir } = this.#settings;
    const player = this.#player;
    const replyTo = ({ sender, sequence }: Message, verb: Verb, index = 0): Reply => {
      return { to: { sender, sequence }, index, ...player.stamp(verb, sender) };
    };
    this.#note({ type: 'ready' });
    return {
      ...(concurrency !== null && { concurrency }),
      tells: {
        tell: (message: Message) => this.#handle('tell', message, () => {}),
        send: (message: Message) => this.#handle('send', message, () => {}),
      },
      asks: {
        reply: (message: Message) => this.#handle('ask', message, () => replyTo(message, 'reply')),
        fail: (message: Message) => this.#handle('ask', message, () => Promise.reject(new Error('as scripted'))),
      },
      streams: {
        items: (message: Message) => {
          player.received('subscribe', message);
          return range(0, message.count).pipe(map((index) => replyTo(message, 'item', index)));
        },
      },
      stop: async () => {
        this.#note({ type: 'hook' });
        await this.#context.sleep(hookMs);
        await player.run([{ type: 'tell', to: heir, script: [], payload: 0 }]);
      },
    };
  }

  #handle(verb: Verb, message: Message, result: () => unknown): unknown {
    const finish = (): unknown => {
      this.#inProgress -= 1;
      return result();
    };
    this.#inProgress += 1;
    this.#player.received(verb, message, this.#inProgress);
    // An error of an ask is no crash, so there the script crashes through a rejection that nobody handles.
    const script = message.script.map((step): Step => {
      return verb === 'ask' && step.type === 'crash' ? { type: 'timer', ms: 0, script: [step] } : step;
    });
    const running = this.#player.run(script);
    return running === undefined ? finish() : replying(running, finish);
  }

  #act(step: Step): void {
    const { stop, sleep, scheduler } = this.#context;
    if (step.type === 'write') return this.#write();
    if (step.type === 'timer') {
      const dueMs = scheduler.now() + step.ms;
      return void sleep(step.ms).then(() => {
        this.#note({ type: 'timer', earlyMs: dueMs - scheduler.now() });
        return this.#player.run(step.script);
      });
    }
    this.#note({ type: step.type === 'quit' ? 'quit' : 'crashing' });
    if (step.type === 'quit') return stop();
    if (step.type === 'exit') process.exit(1);
    throw Object.assign(new Error('as scripted'), { name: scriptedCrash });
  }

  /** Writes its fencing token while it holds the lock of the workload. */
  #write(): void {
    const { lock$, args } = this.#context;
    const writes$ = lock$(args.lock).pipe(
      filter((lock) => lock !== null),
      mergeMap((lock) => lock.put$(`${args.lock}/token`, String(lock.fence.createRevision))),
      take(1),
      catchError(() => EMPTY),
    );
    writes$.subscribe();
  }
}

/** Resolves with an Observable, because the value of a Promise would be sent a few microtasks after its stamp. */
function replying(running: Promise<void>, finish: () => unknown): Promise<unknown> {
  return running.then(() => defer(() => resultsOf$(finish)));
}

const scripted: ActorDefinition<ScriptedArgs> = defineActor(import.meta.url, (context: ActorContext<ScriptedArgs>) =>
  new Incarnation(context).start(),
);

export default scripted;
