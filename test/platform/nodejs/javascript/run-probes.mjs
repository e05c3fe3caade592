/** Runs all probes in an actor, before and after its crash. As a program, it prints the result of the seed 1. */
import { Cluster } from 'threemaster';
import prober, { probes } from './package-probes.mjs';

export async function runProbes(options) {
  const cluster = await Cluster.start({ kubernetes: false, masters: 1, log: () => {}, ...options });
  try {
    const actor = await cluster.spawn('prober', prober);
    const results = Object.fromEntries(Object.keys(probes).map((name) => [name, []]));
    for (let incarnation = 1; incarnation <= 2; incarnation += 1) {
      for (const name of Object.keys(probes)) results[name].push(await actor.ask('probe', name, { timeoutMs: 60_000 }));
      const crashCount = actor.crashes.length;
      actor.tell('crash');
      while (actor.crashes.length === crashCount) await cluster.sleep(10);
    }
    const crashes = actor.crashes.map(({ message }) => message);
    return JSON.parse(JSON.stringify({ results, crashes, traceHash: cluster.traceHash() }));
  } finally {
    await cluster.stop();
  }
}

if (process.argv[2] === 'print') console.log(JSON.stringify(await runProbes({ simulated: { seed: 1 } })));
