/** Finds actors in the tree of a cluster. */
import type { ActorInfo, Cluster } from '../../src/index.ts';

export function flattened(actors: readonly ActorInfo[]): readonly ActorInfo[] {
  return actors.flatMap((actor) => [actor, ...flattened(actor.children)]);
}

export async function actorAt(cluster: Cluster, path: string): Promise<ActorInfo | undefined> {
  return flattened(await cluster.actors()).find((actor) => actor.path === path);
}
