/**
 * A slot through which an entry point of the package plugs an optional feature from src/additions into the core, so
 * that the core never has to import it.
 */
export class ExtensionPoint<Extension> {
  #extension: Extension | undefined;

  provide(extension: Extension): void {
    this.#extension = extension;
  }

  /** Throws if no entry point has provided the extension. `feature` names what needs it. */
  get(feature: string): Extension {
    if (this.#extension !== undefined) return this.#extension;
    throw new Error(`${feature} needs src/additions, but no entry point has plugged them in: import threemaster first`);
  }
}
