/** What belongs to one simulated thread and ends with it. The loader finds its instances of packages by this object. */
import { EventEmitter } from 'node:events';

export class SimulatedProcess {
  /** The globals that its code has added or replaced. */
  readonly globals: Record<PropertyKey, unknown> = Object.create(null);
  /** The listeners that its code has added to `process`. */
  readonly events = new EventEmitter();
  /** Its `process.env`, from the first use on. */
  env: NodeJS.ProcessEnv | undefined;
  /** Set once it has imported one of `sharedPackages`. Returns whether such a package is making the current call. */
  isSharedCall: (() => boolean) | undefined;
  isExiting = false;
}
