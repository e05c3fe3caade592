/** Actors for the promises about order and stopping; see actor-stops.slow.test.ts. */
import { filter, firstValueFrom } from 'rxjs';
import { type ActorContext, defineActor } from 'threemaster';

export const worker = defineActor(import.meta.url, ({ actor, sleep, stop }) => {
  const report = (count: number): void => {
    for (let sent = 0; sent < count; sent += 1) actor('boss').tell('result');
  };
  return {
    concurrency: 1,
    tells: {
      finish(count: number) {
        report(count);
        stop();
      },
      wait: () => sleep(60_000),
      note() {},
      crash() {
        throw new Error('bad input');
      },
      exit: () => process.exit(3),
    },
    asks: { ping: () => 'alive', quit: () => stop(), report, echo: (value: unknown) => value },
  };
});

export const boss = defineActor(import.meta.url, ({ actor, spawn }) => {
  let results = 0;
  return {
    tells: { result: () => void results++ },
    asks: {
      spawn: ([name, thread]: [string, string?]) => spawn(name, worker, thread === undefined ? {} : { thread }),
      stop: (path: string) => actor(path).stop(),
      finish: (path: string) => actor(path).tell('finish', 1),
      results: () => results,
      async crashAndStop(path: string) {
        actor(path).tell('crash');
        await actor(path).stop();
      },
      /** Resolves with the results that have come before the reply. */
      async resultsBeforeReply(path: string) {
        results = 0;
        await actor(path).ask('report', 3);
        return results;
      },
      /** Resolves with the results that have come before `terminated`. */
      async resultsBeforeEnd([path, count]: [string, number]) {
        const { status$, tell } = actor(path);
        results = 0;
        await firstValueFrom(status$.pipe(filter((status) => status === 'running')));
        return new Promise((resolve) => {
          status$.pipe(filter((status) => status === 'terminated')).subscribe(() => resolve(results));
          tell('finish', count);
        });
      },
    },
  };
});

/** Does not wait for its child, whose thread has yet to start. */
export const hasty = defineActor(import.meta.url, ({ args, spawn }: ActorContext<string>) => {
  void spawn('far', worker, { thread: args });
  return {};
});

/** Its child escalates a crash as early as it can. */
export const doomed = defineActor(import.meta.url, async ({ actor, name, sleep, spawn }) => {
  void spawn('child', worker, { supervision: 'escalate' });
  actor(`${name}/child`).tell('crash');
  await sleep(10);
  return {};
});

/** Calls `stop()` between two turns of its host, while the crash of its child is on its way. */
export const quitter = defineActor(import.meta.url, async ({ actor, spawn, sleep, stop }) => {
  const child = await spawn('child', worker, { supervision: 'escalate', thread: 'pool' });
  return {
    tells: {
      async quit(afterMs: number) {
        child.tell('crash');
        await sleep(afterMs);
        stop();
        actor('boss').tell('result');
      },
    },
  };
});
