/**
 * A group of RxJS streams that run only for their side effects, and that their owner starts and ends by name. The
 * kubelet uses it, for example, for the work that it does for single objects.
 */
import { Observable, type Subscriber, type Subscription } from 'rxjs';
import { must } from '../../base/assert.ts';

export class TaskGroup {
  readonly #tasks = new Map<string, Subscription>();
  #owner: Subscriber<never> | undefined;

  /** Passes on the errors of the tasks, which end with the subscription. Subscribe before the first task starts. */
  readonly running$ = new Observable<never>((subscriber) => {
    this.#owner = subscriber;
  });

  /** Starts a task, unless one with this name is running. */
  start(name: string, task$: () => Observable<unknown>): void {
    if (this.#tasks.has(name)) return;
    const owner = must(this.#owner, 'tasks run while their group has a subscriber');
    const task = task$().subscribe({ error: (error: unknown) => owner.error(error) });
    this.#tasks.set(name, task);
    task.add(() => this.#tasks.delete(name));
    owner.add(task);
  }

  end(name: string): void {
    this.#tasks.get(name)?.unsubscribe();
  }
}
