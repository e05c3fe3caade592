// Two actors elect a leader, which gives each order the next invoice number and stores it with a fenced write.
// Bug: an actor loads the next number only the first time that it leads. If it loses the leadership and later regains
// it without a restart, it continues from its stale number and overwrites the invoices of the other leader.
// Cause: the trace shows that the actor led before, then the other leader's write of the number, and then the
// overwrite.
import { firstValueFrom, tap } from 'rxjs';
import { defineActor } from 'threemaster';
import { keys$, never } from 'threemaster/lab';

const issuer = defineActor(import.meta.url, ({ args, store, leadership$ }) => {
  let term = { leadership: null, counter: {} };
  async function load() {
    const { keyValues } = await store.range({ start: 'invoice/', end: 'invoice0' });
    return 1 + Math.max(0, ...keyValues.map(({ key }) => Number(key.split('/')[1])));
  }
  async function issue(order) {
    const { leadership, counter } = term;
    if (leadership === null) return null;
    counter.next ??= await load();
    const number = counter.next++;
    await firstValueFrom(leadership.put$(`invoice/${number}`, order));
    return number;
  }
  function begin(leadership) {
    term = { leadership, counter: args.hasBug ? term.counter : {} };
  }
  return { concurrency: 1, asks: { issue }, run: () => leadership$('invoices').pipe(tap(begin)) };
});

const names = ['issuer-0', 'issuer-1'];
const isOverwritten = ({ value, previous }) => previous !== null && value !== previous;

async function order({ cluster, random }) {
  await cluster.actor(random.pick(names)).ask('issue', `order-${random.uint32()}`, { timeoutMs: 200 });
}

export function invoices(hasBug) {
  return {
    masters: 3,
    nodes: 0,
    controllers: [],
    scheduler: false,
    seconds: 8,
    async setup(cluster) {
      for (const name of names) await cluster.spawn(name, issuer, { args: { hasBug } });
    },
    workloads: [{ run: order, clients: 2, rate: 10 }],
    invariants: (cluster) => ({ 'invoice numbers are unique': never(keys$(cluster, 'invoice/'), isOverwritten) }),
  };
}

export default invoices(true);

export const seconds = 12;
const writeOf = (name) => `actor ${name} sends put invoice/*`;
export const faults = {
  steps: [
    { when: writeOf('issuer-0'), isolate: 'that member', until: writeOf('issuer-1'), for: '10s' },
    { when: writeOf('issuer-1'), skip: 4, isolate: 'that member', until: writeOf('issuer-0'), for: '10s' },
  ],
};
export const symptom = /invoice numbers are unique/;
export const cause = [
  /unique.*?(invoice\/\d+)\b[^]*(issuer-\d)\b.*(invoice\/|election|leadership|lock)[^]*(?!\2)issuer-\d +>.*\1 = [^]*\2 +>.*\1 = /,
];
