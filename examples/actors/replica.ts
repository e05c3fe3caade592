/** A replica of one value. Replicas tell each other their value, and the newest one wins. */
import { type ActorContext, defineActor } from 'threemaster';

interface Versioned {
  readonly version: number;
  readonly value: string;
}

/** An actor that names its own type must declare it. */
interface Replica {
  readonly tells: { merge(other: Versioned): void };
  readonly asks: { write(value: string): void; read(): string };
  run(): Promise<void>;
}

type Context = ActorContext<{ peers: string[]; hasBug: boolean }>;

export default defineActor(import.meta.url, ({ actor, args, sleep }: Context): Replica => {
  let own: Versioned = { version: 0, value: '' };
  function spread(): void {
    for (const peer of args.peers) actor<Replica>(peer).tell('merge', own);
  }
  return {
    tells: {
      merge(other) {
        // The bug: two replicas that did not hear each other can give different values the same version.
        const winsTie = !args.hasBug && other.version === own.version && other.value > own.value;
        if (other.version > own.version || winsTie) own = other;
      },
    },
    asks: {
      write(value) {
        own = { version: own.version + 1, value };
        spread();
      },
      read: () => own.value,
    },
    async run() {
      for (;;) await sleep(500).then(spread);
    },
  };
});
