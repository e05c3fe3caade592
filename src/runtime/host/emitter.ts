/** Lets a host part inform those above it. Listeners run at once and in order, and their errors pass through. */
export class Emitter<Args extends readonly unknown[]> {
  readonly #listeners: ((...args: Args) => void)[] = [];

  on(listener: (...args: Args) => void): void {
    this.#listeners.push(listener);
  }

  emit(...args: Args): void {
    for (const listener of this.#listeners) listener(...args);
  }
}
