/** Filters and shortens the tree of a cluster's actors to the number of rows that the dashboard can show. */

import type { ActorInfo } from '../../../../cluster/reports/core/actor-tree.ts';
import { memberOf } from '../../../../runtime/actor/address.ts';
import { actorRowsMax } from './limits.ts';
import type { ActorsView } from './messages.ts';
import { isFound } from './search.ts';

/** Returns the first actors whose path matches `find`, with their ancestors. */
export function actorsView(roots: readonly ActorInfo[], find: string): ActorsView {
  const matching = (actors: readonly ActorInfo[]): readonly ActorInfo[] =>
    actors
      .map((actor) => ({ ...actor, children: matching(actor.children) }))
      .filter(({ path, children }) => children.length > 0 || isFound(path, find));
  let count = 0;
  const first = (actors: readonly ActorInfo[]): readonly ActorInfo[] =>
    actors.flatMap((actor) => {
      count += 1;
      const fits = count <= actorRowsMax;
      const children = first(actor.children);
      return fits ? [{ ...actor, children }] : [];
    });
  const members = Map.groupBy(first(matching(roots)), ({ path }) => memberOf(path));
  return {
    members: Array.from(members, ([name, actors]) => ({ name, actors })),
    omitted: Math.max(0, count - actorRowsMax),
  };
}
