/**
 * Four workers share a printer and a count of its pages. They take turns with a lock, even while the leading master
 * dies. They write with their lock, so if a worker had lost it, the store would refuse the write.
 */
import { Cluster, deleteKey, putKey, textOf, valueIs } from 'threemaster';

const cluster = await Cluster.start({ masters: 3, nodes: 0, controllers: [], simulated: { seed: 1 } });

async function print(worker: string, pages: number): Promise<void> {
  const lock = await cluster.acquireLock('printer');
  try {
    await lock.put('printer/user', worker);
    await cluster.sleep(pages * 100);
    await lock.update('printer/pages', (count) => String((count ? Number(textOf(count)) : 0) + pages));
    const { succeeded } = await lock.transaction({
      compares: [valueIs('printer/user', worker)],
      success: [putKey('printer/last', `${worker}, ${pages} pages`), deleteKey('printer/user')],
    });
    console.log(`${worker} has printed ${pages} pages: ${succeeded}`);
  } finally {
    await lock.release();
  }
}

const printing = ['ann', 'bob', 'cho', 'dan'].map((worker, index) => print(worker, 10 * (index + 1)));
await cluster.sleep(1_500);
await (await cluster.leader()).kill();
await Promise.all(printing);
await cluster.stop();
