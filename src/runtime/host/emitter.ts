/**
 * A minimal event emitter, with which a lower part of the host notifies the parts that depend on it. Listeners run
 * synchronously and in order, and their errors reach the caller of `emit`.
 */
export class Emitter<Args extends readonly unknown[]> {
  readonly #listeners: ((...args: Args) => void)[] = [];

  on(listener: (...args: Args) => void): void {
    this.#listeners.push(listener);
  }

  emit(...args: Args): void {
    for (const listener of this.#listeners) listener(...args);
  }
}
