/** Finds the double charge of shop.mjs: `threemaster lab fuzz shop-test.mjs`. */
import assert from 'node:assert/strict';

let orders = 0;
const order = () => fetch('http://shop/orders', { method: 'POST', body: `order-${++orders}` });

export default {
  nodes: 2,
  runtime: 'worker',
  images: { shop: import.meta.resolve('./shop.mjs') },
  async setup(cluster) {
    await cluster.apply(new URL('shop.yaml', import.meta.url));
    for (const name of ['shop', 'bank']) await cluster.waitFor(`deployment/${name}`, 'Available');
  },
  workloads: [{ run: order, rate: 5 }],
  async check() {
    const charges = await (await fetch('http://bank/charges')).json();
    for (const [index, id] of charges.entries()) assert(charges.indexOf(id) === index, `${id} was charged twice`);
  },
};
