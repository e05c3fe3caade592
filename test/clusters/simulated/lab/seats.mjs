/** A test with a bug: after an error, it buys another seat, although it may have the first one. */
const everySeat = { start: 'seat/', end: 'seat0' };

async function buy({ cluster, random }) {
  const customer = `customer-${random.uint32()}`;
  const attempt = () => cluster.store.put(`seat/${random.uint32()}`, customer);
  await attempt().catch(attempt);
  const { keyValues } = await cluster.store.range(everySeat);
  const owned = keyValues.filter(({ value }) => new TextDecoder().decode(value) === customer);
  if (owned.length > 1) throw new Error(`${customer} has ${owned.map(({ key }) => key).join(' and ')}`);
}

export default {
  masters: 3,
  nodes: 0,
  seconds: 2,
  workloads: [{ run: buy, clients: 4, rate: 200 }],
  faults: {
    steps: [
      { delay: 'every master', by: ['1ms', '20ms'], for: '2s' },
      { at: '1s', kill: 'leader', for: '300ms' },
    ],
  },
};
