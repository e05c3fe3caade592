/** An actor that sends what it is told to, and notes what it receives; see late-messages.test.ts. */
import { NEVER, startWith } from 'rxjs';
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, ({ actor, store, sleep }) => {
  const notes = [];
  const note = (value) => void notes.push(value);
  return {
    tells: {
      note,
      put: (key) => store.put(key, ''),
      forward: (value) => actor('b').tell('note', value),
      call: ({ to, ...request }) =>
        actor(to)
          .ask('echo', request)
          .then(note, ({ failure }) => note(failure.code)),
      follow: (name) =>
        void actor(name)
          .stream$('items')
          .subscribe({ next: note, error: () => note('stream failed') }),
    },
    asks: {
      take: () => notes.splice(0),
      echo: ({ text, afterMs }) => sleep(afterMs).then(() => text),
      watch: (name) => void actor(name).status$.subscribe(note),
    },
    streams: { items: () => NEVER.pipe(startWith('item')) },
  };
});
