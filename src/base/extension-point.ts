/** A place where an entry point of the package plugs additions into the core, which never imports them. */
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
