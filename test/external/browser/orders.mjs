/** A test with a bug: it adds to the stock twice. Its names are long, and its values look like HTML. */
const hostile = '</script><img src=x onerror=alert(1)>';
const name = `stock-${'of-a-warehouse-with-a-long-name-'.repeat(4)}1`;
const object = (kind, data) => ({ apiVersion: 'v1', kind, metadata: { name }, data });

async function restock({ cluster }) {
  await cluster.store.put(`note/${hostile}`, hostile);
  const add = async () => {
    const stock = await cluster.api.get(`configmap/${name}`);
    return cluster.api.update({ ...stock, data: { ...stock.data, count: `${Number(stock.data.count) + 1}` } });
  };
  await add();
  const { data } = await add();
  if (data.count !== '1') throw new Error(`${name} has ${data.count} of ${hostile}`);
}

export default {
  masters: 7,
  nodes: 0,
  controllers: [],
  scheduler: false,
  seconds: 0.5,
  setup: ({ api }) => api.create(object('ConfigMap', { count: '0', item: hostile })),
  workloads: [{ run: restock, clients: 1, rate: 2 }],
  faults: { steps: [{ at: '1ms', kill: 'master-6', for: '200ms' }] },
};
