/** Actors for the promises about crashes, streams and children; see actor-model.test.ts. */
import { EventEmitter } from 'node:events';
import { readFile } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { firstValueFrom, interval, map, range, Subject, throwError, toArray } from 'rxjs';
import { type ActorContext, type ActorRef, defineActor } from 'threemaster';

interface Listener {
  tells: { note(word: unknown): void };
}

/** Collects what other actors report. */
export const journal = defineActor(import.meta.url, () => {
  const notes: unknown[] = [];
  return { tells: { note: (word: unknown) => void notes.push(word) }, asks: { notes: () => notes } };
});

const fail = (): never => {
  throw new RangeError('disk is full');
};

export const slips = {
  timeout: () => void setTimeout(fail),
  interval: () => void setInterval(fail),
  immediate: () => void setImmediate(fail),
  microtask: () => queueMicrotask(fail),
  tick: () => process.nextTick(fail),
  rejection: () => void Promise.resolve().then(fail),
  file: () => readFile(new URL(import.meta.url), fail),
  emitter: () =>
    readFile(new URL(import.meta.url), () => new EventEmitter().emit('error', new RangeError('disk is full'))),
  subscriber: () => void throwError(() => new RangeError('disk is full')).subscribe(),
};

export const careless = defineActor(import.meta.url, ({ actor }) => ({
  tells: {
    ...slips,
    ask: () => void actor('nobody').ask('anything'),
    afterTell() {
      actor<Listener>('journal').tell('note', 'last words');
      fail();
    },
  },
  asks: { ping: () => 'pong' },
}));

export const failing = defineActor(import.meta.url, fail);
export const rejecting = defineActor(import.meta.url, async () => fail());
export const failingLate = defineActor(import.meta.url, ({ sleep }) => sleep(100).then(fail));

/** Its timers write to a channel that the runtime does not control. */
export const ticking = defineActor(import.meta.url, ({ args, signal, actor, sleep, stop }: ActorContext<string>) => {
  const channel = new BroadcastChannel(args);
  const life = Math.random();
  const post = (word: string): void => channel.postMessage([word, life]);
  (channel as unknown as { unref(): void }).unref();
  setInterval(() => post('interval'), 5);
  interval(5).subscribe(() => post('rxjs'));
  signal.addEventListener('abort', () => post('abort'));
  return {
    tells: { crash: fail, quit: () => stop() },
    asks: { life: () => life },
    run: () => delay(3_600_000, null, { signal }),
    async stop() {
      post('hook');
      await sleep(20);
      await actor<Listener>('journal').send('note', 'flushed');
    },
  };
});

export const lingering = defineActor(import.meta.url, ({ actor, sleep }) => ({
  async stop() {
    await sleep(1_500);
    actor<Listener>('journal').tell('note', 'still here');
    await sleep(Infinity);
  },
}));

export const exiting = defineActor(import.meta.url, () => ({ tells: { exit: () => process.exit(3) } }));

export const account = defineActor(import.meta.url, ({ args, sleep }: ActorContext<{ concurrency?: number }>) => {
  let balance = 100;
  let open = (): void => {};
  const gate = new Promise<void>((resolve) => (open = resolve));
  let count = 0;
  return {
    ...args,
    tells: { add: () => void count++, wait: () => gate.then(() => count++) },
    asks: {
      count: () => count,
      open: () => open(),
      async withdraw(amount: number) {
        if (balance < amount) return false;
        await sleep(50);
        balance -= amount;
        return true;
      },
    },
  };
});

export const source = defineActor(import.meta.url, () => {
  const news$ = new Subject<number>();
  const state = { produced: 0, open: 0 };
  return {
    tells: { announce: (item: number) => news$.next(item), crash: fail },
    asks: { state: () => ({ ...state, isObserved: news$.observed }) },
    streams: {
      news: () => news$,
      list: () => [1, 2, 3],
      flood: () => range(0, 1e9),
      unsendable: () => [1, { run() {} }],
      async *numbers(count: number) {
        state.open += 1;
        try {
          for (let number = 0; number < count; number += 1) {
            state.produced += 1;
            yield number;
          }
        } finally {
          state.open -= 1;
        }
      },
      *broken() {
        yield 1;
        fail();
      },
    },
  };
});

export const doubler = defineActor(import.meta.url, ({ args }: ActorContext<ActorRef<typeof source>>) => ({
  asks: { all: (count: number) => args.stream$('numbers', count).pipe(toArray()) },
  streams: { doubled: (count: number) => args.stream$('numbers', count).pipe(map((number) => 2 * number)) },
}));

let ofModule = 0;

const child = defineActor(import.meta.url, ({ name, actor }) => ({
  tells: { crash: fail },
  asks: { count: () => ++ofModule },
  stop: () => actor<Listener>('journal').send('note', name),
}));

type Options = { supervision?: 'stop' | 'escalate'; thread?: string };

export const parent = defineActor(import.meta.url, ({ name, actor, spawn }) => {
  const seen: string[] = [];
  return {
    tells: { crash: fail },
    asks: {
      count: () => ++ofModule,
      seen: () => seen,
      async spawn([childName, options]: [string, Options?]) {
        const spawned = await spawn(childName, child, options);
        spawned.status$.subscribe((status) => seen.push(status));
        return spawned;
      },
      async cycle(options: Options) {
        for (let round = 0; round < 3; round += 1) await (await spawn('short', child, options)).stop();
      },
      spawnFailing: (options: Options) => spawn('failing', failing, options),
      relay: (to: ActorRef<typeof child>) => to.ask('count'),
    },
    stop: () => actor<Listener>('journal').send('note', name),
  };
});

export const client = defineActor(import.meta.url, ({ api, store }) => ({
  asks: {
    async store() {
      const change = firstValueFrom(store.watch('seat/', (await store.revision()) + 1));
      await store.put('seat/1', 'ann');
      return [(await change).keyValue.key, new TextDecoder().decode((await store.get('seat/1'))?.value)];
    },
    async api() {
      const metadata = { name: 'lamp', labels: { room: 'hall' } };
      const lamp = await firstValueFrom(api.create$({ apiVersion: 'v1', kind: 'ConfigMap', metadata }));
      await firstValueFrom(api.update$({ ...lamp, data: { is: 'on' } }));
      const stale = await firstValueFrom(api.update$(lamp)).catch((error) => error.status.reason);
      return [
        stale,
        (await firstValueFrom(api.list$('configmaps', { selector: 'room=hall' }))).map(({ data }) => data),
      ];
    },
  },
}));
