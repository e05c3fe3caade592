/**
 * The state of one simulated process, which is a simulated thread or container: its globals, environment and `process`
 * listeners. It ends with that process.
 */
import { EventEmitter } from 'node:events';

/** The event for each entry of its performance timeline. */
export const newEntry = Symbol('performance entry');

export class SimulatedProcess {
  /** The globals that its code has added or replaced. */
  readonly globals: Record<PropertyKey, unknown> = Object.create(null);
  /** The listeners that its code has added to `process`. */
  readonly events: EventEmitter = new EventEmitter();
  /** Its `process.env`, from the first use on. */
  env: NodeJS.ProcessEnv | undefined;
  /** Set once it has imported one of `sharedPackages`. Returns whether such a package is making the current call. */
  isSharedCall: (() => boolean) | undefined;
  isExiting = false;
  /** Takes its uncaught errors in place of the listeners. */
  captureError: ((error: unknown) => void) | null = null;
  /** A pod shares no package with others, and not even the `fetch` of Node.js. */
  readonly isPod: boolean;
  /** Returns what its files get for a built-in module or an add-on, or undefined for the real one. */
  readonly builtIn: (url: string) => object | undefined;

  constructor({ isPod = false, builtIn = () => undefined }: Partial<Pick<SimulatedProcess, 'isPod' | 'builtIn'>> = {}) {
    this.isPod = isPod;
    this.builtIn = builtIn;
  }
}
