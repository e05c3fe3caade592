/** Formats the output of `threemaster actors` as a table. `--output json` prints the same facts for programs. */
import { alignedColumns } from '../../base/aligned-columns.ts';
import type { ActorInfo } from '../../cluster/reports/core/actor-tree.ts';

const header = ['ACTOR', 'THREAD', 'STATE', 'RESTARTS', 'MAILBOX', 'DEAD LETTERS'];

export function actorsReport(actors: readonly ActorInfo[]): string {
  return alignedColumns([header, ...rowsOf(actors, '')]);
}

/** Returns the subtrees of the actors at or below a path, such as those of a member. Null means all. */
export function actorsWithin(actors: readonly ActorInfo[], scope: string | null): readonly ActorInfo[] {
  if (scope === null) return actors;
  return actors.flatMap((actor) =>
    `${actor.path}/`.startsWith(`${scope}/`) ? [actor] : actorsWithin(actor.children, scope),
  );
}

/** Children have their whole paths, so that they can be copied into other commands. */
function rowsOf(actors: readonly ActorInfo[], indent: string): readonly (readonly string[])[] {
  return actors.flatMap(({ path, thread, state, restarts, mailbox, deadLetters, children }) => [
    [indent + path, thread, state, String(restarts), String(mailbox ?? '-'), String(deadLetters)],
    ...rowsOf(children, `${indent}  `),
  ]);
}
