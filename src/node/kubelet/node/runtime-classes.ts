/**
 * The kubelet's cache of RuntimeClasses, which maps a pod's `runtimeClassName` to a runtime handler. The classes are
 * only watched once a pod names one.
 * Models kubernetes pkg/kubelet/runtimeclass/runtimeclass_manager.go.
 */
import { equalJson } from '../../../kubernetes/api/json/json.ts';

export class RuntimeClasses {
  /** By the name of the class; null until they are known. */
  #handlers: ReadonlyMap<string, string> | null = null;
  #areNeeded = false;

  /** Some pod names a RuntimeClass, so they have to be watched. */
  get areNeeded(): boolean {
    return this.#areNeeded;
  }

  /** Takes the handlers of all classes, by name; returns whether any has changed. */
  set(handlers: ReadonlyMap<string, string>): boolean {
    const hasChanged = this.#handlers === null || !equalJson([...this.#handlers], [...handlers]);
    this.#handlers = handlers;
    return hasChanged;
  }

  /** Returns the handler of a class: null when there is no such class, undefined while that is not known. */
  handlerOf(name: string): string | null | undefined {
    this.#areNeeded = true;
    return this.#handlers === null ? undefined : (this.#handlers.get(name) ?? null);
  }
}
