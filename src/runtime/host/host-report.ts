/**
 * Builds the report with which a thread describes its actors, dead letters and metrics when the cluster inspects it.
 */

import type { RestartBuffer } from './delivery/restart-buffer.ts';
import type { Children } from './supervision/children.ts';
import type { Lifecycle } from './supervision/lifecycle.ts';

interface ReportedActor {
  readonly path: string;
  readonly incarnation: number;
}

export interface HostReport {
  readonly thread: string;
  readonly actors: readonly (ReportedActor & {
    readonly status: string;
    readonly waiting: number;
    readonly inputs: number;
  })[];
  /** The actors that do not run now, and will start again. */
  readonly absent: readonly (ReportedActor & { readonly state: 'restarting' | 'killed'; readonly waiting: number })[];
  /** The children of this thread's actors that run on other threads. */
  readonly remote: readonly (ReportedActor & { readonly thread: string })[];
  readonly deadLetters: Readonly<Record<string, number>>;
  readonly metrics: Readonly<Record<string, number>>;
  /** How long a request waited on average in the last second until this thread handled it. */
  readonly waitMs: number;
}

export function reportActors(
  lifecycle: Lifecycle,
  children: Children,
  held: RestartBuffer,
): Pick<HostReport, 'actors' | 'absent' | 'remote'> {
  const actors = Array.from(lifecycle.cells(), ({ self, status, mailbox, inputs }) => {
    const waiting = mailbox.length + mailbox.stash.length;
    return { path: self.path, incarnation: self.incarnation, status, waiting, inputs };
  });
  const restarting = lifecycle.restarting().map(({ self: { path, incarnation } }) => {
    return { path, incarnation, state: 'restarting', waiting: held.countOf(path) } as const;
  });
  const killed = Array.from(children.hosted.killed(), ({ path, incarnation }) => {
    return { path, incarnation: incarnation - 1, state: 'killed', waiting: 0 } as const;
  });
  const remote = Array.from(children.remote, ({ spec: { path, incarnation }, thread }) => {
    return { path, incarnation, thread };
  });
  return { actors, absent: [...restarting, ...killed], remote };
}
