/** The actors of actor-ends.slow.test.ts. */
import { filter, firstValueFrom } from 'rxjs';
import { type ActorRef, defineActor } from 'threemaster';

export const mortal = defineActor(import.meta.url, ({ actor, signal, sleep, store }) => {
  let saved = 0;
  const speak = (word: string) => Promise.all([actor('witness').send('word', word), store.put(word, '')]);
  return {
    concurrency: 1,
    tells: {
      exit: () => process.exit(1),
      throw: () => Promise.reject(new Error('as asked')),
      wait: (durationMs: number) => sleep(durationMs),
      save: (_chunk: Uint8Array) => void (saved += 1),
    },
    asks: {
      ping: (_request?: null) => 'pong',
      saved: () => saved,
      speak,
      speakOnAbort: (_request: null) => signal.addEventListener('abort', () => void speak('aborted')),
    },
  };
});

export const witness = defineActor(import.meta.url, () => {
  const words: string[] = [];
  let outcome: Promise<string>;
  return {
    tells: { word: (word: string) => void words.push(word) },
    asks: {
      takeWords: () => words.splice(0),
      stop: (other: ActorRef) => other.stop(),
      outcome: () => outcome,
      askAfterEnd([other, request]: [ActorRef, unknown]) {
        outcome = firstValueFrom(other.status$.pipe(filter((status) => /restarting|terminated/.test(status))))
          .then(() => other.ask('reply', request, { timeoutMs: 60_000 }))
          .then(
            () => 'reply',
            (error) => error.failure.code,
          );
        return other.status$;
      },
    },
  };
});
