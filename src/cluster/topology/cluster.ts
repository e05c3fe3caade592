/** Makes the topology of a whole cluster from its options: the threads of masters and nodes, and their actors. */
import { must } from '../../base/assert.ts';
import { type ThreadDesign, type Topology, threadsOf } from '../../runtime/fabric/topology.ts';
import type { BlueprintOptions } from './blueprint.ts';
import { balancerThread, registryThread } from './machine.ts';
import { designMaster } from './masters.ts';
import { nodeThreads } from './nodes.ts';

/** Returns the topology for the start. Masters that are joining or leaving have only their store replica. */
export function designCluster(blueprint: BlueprintOptions): Topology {
  const { roster } = blueprint;
  const members = new Set(roster.members());
  const masters = roster.present().map((name) => ({ name, design: designMaster(blueprint, name) }));
  const serving = masters.filter(({ name }) => members.has(name));
  const threads = threadsOf(
    sharing(
      blueprint,
      serving.map(({ design }) => design.store),
      [
        ...masters.map(({ design }) => design.store),
        ...serving.map(({ design }) => design.api),
        ...serving.map(({ design }) => design.control),
        ...serving.flatMap(({ design }) => design.others),
        ...nodeThreads(blueprint),
        ...balancerThread(blueprint),
        ...registryThread(blueprint),
      ],
    ),
  );
  for (const { name, actors } of threads.values()) if (actors.length === 0) threads.delete(name);
  return { threads };
}

/**
 * Moves masters to shared threads, if the option `mastersPerThread` asks for that, and the balancer to the first of
 * these threads. Masters that are joining or leaving keep their own thread, because their actors come and go
 * separately.
 */
function sharing(
  { options: { mastersPerThread } }: BlueprintOptions,
  masters: readonly ThreadDesign[],
  designs: readonly ThreadDesign[],
): readonly ThreadDesign[] {
  if (mastersPerThread === 1) return designs;
  const places = new Map<string, Pick<ThreadDesign, 'name' | 'entry' | 'reservedPaths'>>();
  for (let first = 0; first < masters.length; first += mastersPerThread) {
    const group = masters.slice(first, first + mastersPerThread);
    // With an etcd, the masters have another bundle, which has no balancer.
    const balancers = designs.filter(
      ({ entry }) => first === 0 && entry === 'balancer' && group[0]?.entry === 'master',
    );
    const all = [...group, ...balancers];
    const entry = balancers.length > 0 ? 'masters' : must(group[0], 'a group has a master').entry;
    const reservedPaths = all.flatMap((design) => design.reservedPaths ?? design.actors.map(({ path }) => path));
    for (const { name } of all) places.set(name, { name: `masters-${first / mastersPerThread}`, entry, reservedPaths });
  }
  return designs.map((design) => ({ ...design, ...places.get(design.name) }));
}
