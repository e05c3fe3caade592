// Clients charge orders to an account by appending them to a ledger in a ConfigMap, with optimistic updates. After a
// failure, a client reads the ledger again to see whether its update was applied, and retries if it was not.
// Bug: it looks only at the last entry. If the reply to its update is lost and another client appends an order before
// the retry, it charges its own order again.
// Cause: the trace shows the update that got no successful reply, another client's update, and then the retry.
import { never, objects$ } from 'threemaster/lab';

const ordersOf = (account) => account.data?.orders?.split(' ').filter(Boolean) ?? [];

function isChargedTwice({ object }) {
  const orders = ordersOf(object);
  return new Set(orders).size < orders.length;
}

export function credits(hasBug) {
  async function charge({ cluster, random }) {
    const order = `order-${random.uint32()}`;
    async function append() {
      const account = await cluster.api.get('configmap/credits');
      const orders = ordersOf(account);
      if (hasBug ? orders.at(-1) === order : orders.includes(order)) return;
      await cluster.api.update({ ...account, data: { orders: [...orders, order].join(' ') } }); // @charge
    }
    await cluster.api.retryOnConflict(append).catch(async () => {
      await cluster.sleep(200);
      await cluster.api.retryOnConflict(append);
    });
  }
  const account = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'credits' }, data: { orders: '' } };
  return {
    masters: 3,
    nodes: 0,
    controllers: [],
    scheduler: false,
    seconds: 4,
    setup: ({ api }) => api.create(account),
    workloads: [{ run: charge, clients: 2, rate: 8 }],
    invariants: (cluster) => ({ 'each order is charged once': never(objects$(cluster, 'configmaps'), isChargedTwice) }),
  };
}

export default credits(true);

// The other client appends while the reply is missing. The step repeats, because an update can meet a conflict.
export const faults = {
  steps: [
    {
      when: 'any client sends update configmaps/credits',
      skip: 2,
      times: 3,
      overlap: false,
      drop: 'that member',
      chance: 1,
      for: '600ms',
    },
  ],
};
export const symptom = /each order is charged once/;
export const cause = [
  /\b(\d+) +\S+ s +(client-\d) +>.*@charge(?=[^]*(no reply to|retry of|50\d.* to) \1\b)[^]*(?!\2)client-\d +>.*@charge[^]*\2 +>.*@charge/,
];
