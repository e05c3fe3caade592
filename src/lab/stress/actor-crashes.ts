/**
 * Decides whether the crashes of a user's actors during a stress run are violations. A crash is allowed if a fault
 * explains its error, because an actor may leave such errors to its supervisor.
 */
import type { ClusterEvent, LogEntry } from '../../cluster/events.ts';
import type { ClusterView } from '../../cluster/inspection.ts';
import { isBuiltIn } from '../../cluster/topology/core/built-in-paths.ts';
import { exceptionLogMessage } from '../../kubernetes/protocol/contained-exception.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import { isCausedByFault } from '../common/attempt.ts';
import { sourceOf } from '../user-code/user-lines.ts';
import { namesInText } from './core/names.ts';
import type { Finding } from './core/verdict.ts';
import { WorkloadInvariant } from './core/workload-invariant.ts';
import { scriptedCrash } from './workloads/actors/spawning.ts';

export class ActorCrashes {
  readonly #view: ClusterView;
  readonly #invariant: WorkloadInvariant;
  readonly #exempted = new Set<string>();

  constructor(view: ClusterView, onViolation: (finding: Finding) => void) {
    this.#view = view;
    this.#invariant = new WorkloadInvariant('actors', 'only faults crash them', () => view.clock.trueMs(), onViolation);
  }

  /** Returns whether a part of the cluster has crashed, or has logged an exception that it contained to one object. */
  isOfCluster(item: ClusterEvent | LogEntry): boolean {
    return 'type' in item ? this.#ownerOf(item) === 'cluster' : item.message === exceptionLogMessage;
  }

  /** Returns whose crash an event reports, or null for other events. */
  #ownerOf(event: ClusterEvent): 'user' | 'cluster' | null {
    if (event.type !== 'actorFailed' && event.type !== 'threadCrashed') return null;
    const name = event.type === 'actorFailed' ? event.fault.path : event.thread;
    // A child on another thread can crash after its parent has left the list of spawned actors.
    const isChild = event.type === 'actorFailed' && name !== memberOf(name) && !isBuiltIn(name);
    return isChild || this.#view.spawned().includes(memberOf(name)) ? 'user' : 'cluster';
  }

  take(event: ClusterEvent): void {
    if (this.#ownerOf(event) !== 'user') return;
    if (event.type === 'threadCrashed')
      this.#invariant.note(`${event.thread} crashed: ${event.reason}`, { names: [event.thread] });
    if (event.type !== 'actorFailed') return;
    const { path, error } = event.fault;
    if (error.name === scriptedCrash) return;
    const text = `${path} crashed with ${error.name}: ${error.message}`;
    if (isCausedByFault(error)) this.#exempted.add(text);
    else this.#invariant.note(text, { names: [path, ...namesInText(error.message)], source: sourceOf(error) });
  }

  /** A finding that holds lists the crashes that faults can explain. */
  findings(): readonly Finding[] {
    const finding = this.#invariant.finding();
    if (finding.outcome !== 'holds') return [finding];
    return this.#exempted.size + this.#view.spawned().length === 0
      ? []
      : [{ ...finding, details: [...this.#exempted] }];
  }
}
