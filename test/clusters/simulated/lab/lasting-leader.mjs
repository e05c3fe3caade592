/** A correct Raft without faults, whose test fails on purpose after its leader has sent heartbeats for two seconds. */
import { raft } from '../../../../benchmarks/user-bugs/raft.mjs';

async function run({ cluster }) {
  await cluster.sleep(2_000);
  const ask = (name) => cluster.actor(name).ask('propose', 'last');
  await Promise.all(['n0', 'n1', 'n2'].map(ask));
  await cluster.sleep(500);
  for (const name of ['n0', 'n1', 'n2'])
    if ((await ask(name)).includes('last')) throw new Error(`${name} has committed last`);
}

export default { ...raft(false), workloads: [{ run, clients: 1, rate: 1 }] };
