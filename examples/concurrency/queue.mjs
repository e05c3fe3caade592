// Three clients share a job queue in the store, and a sequential model says what a queue must do. Two clients can take
// the same job. To fix it, start again if `delete` resolves with false.
//
//   npx threemaster lab fuzz examples/concurrency/queue.mjs --failures 1

async function pop(store) {
  const { keyValues } = await store.range('jobs/');
  const [oldest] = keyValues.toSorted((one, other) => one.createRevision - other.createRevision);
  if (oldest === undefined) return null;
  await store.delete(oldest.key);
  return oldest.key;
}

const model = {
  initial: [],
  step: (jobs, { op, job }) => (op === 'push' ? { state: [...jobs, job] } : { state: jobs.slice(1), reply: jobs[0] }),
};

async function queue({ cluster: { store }, random, record }) {
  const job = `jobs/${random.uint32()}`;
  if (random.chance(0.4)) await record({ op: 'push', job }, () => store.put(job, ''));
  else await record({ op: 'pop' }, () => pop(store));
}

export default {
  masters: 3,
  nodes: 0,
  controllers: [],
  scheduler: false,
  workloads: [{ run: queue, model, clients: 3, rate: 100 }],
};
