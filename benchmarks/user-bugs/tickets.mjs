// An elected office issues numbered tickets, and keeps the last number in the store.
// Bug: a write that has timed out can still arrive, and set the number back. The fence does not stop it, because it is of
// the same leader. The fix writes only if the key has not changed since the read.
// Cause: the trace shows the late write.
import assert from 'node:assert/strict';
import { firstValueFrom, tap } from 'rxjs';
import { defineActor, textOf } from 'threemaster';

const key = 'tickets/last';
const nextAfter = (last) => String(last === undefined ? 1 : Number(textOf(last)) + 1);

const office = defineActor(import.meta.url, ({ store, leadership$, args }) => {
  let leadership = null;
  async function issue() {
    if (leadership === null) return null;
    const fenced = leadership;
    let number;
    if (args.hasBug)
      await firstValueFrom(fenced.put$(key, (number = nextAfter(await store.get(key))))); // @write
    else await firstValueFrom(fenced.update$(key, (last) => (number = nextAfter(last))));
    return number;
  }
  return {
    concurrency: 1,
    asks: { issue },
    run: () => leadership$('office').pipe(tap((handle) => (leadership = handle))),
  };
});

export function tickets(hasBug) {
  const issued = new Set();
  async function draw({ cluster, random }) {
    const number = await cluster.actor(random.pick(['office-0', 'office-1'])).ask('issue');
    assert(number === null || !issued.has(number), `ticket ${number} was issued twice`);
    issued.add(number);
  }
  return {
    masters: 3,
    kubernetes: false,
    async setup(cluster) {
      for (const name of ['office-0', 'office-1']) await cluster.spawn(name, office, { args: { hasBug } });
    },
    workloads: [{ run: draw, clients: 2, rate: 10 }],
  };
}

export default tickets(true);

export const seconds = 14;
export const faults = {
  steps: [{ when: 'any actor sends put tickets/last', skip: 2, delay: 'that request', by: '7s' }],
};
export const symptom = /was issued twice/;
export const cause = [/late\).*@write/];
