/** How a simulation gets the code of its actors. */

import type { Role } from '../actor/role.ts';
import type { ModulesEvent } from '../ports/modules-port.ts';
import type { SimulatedExtensions } from './simulated-extensions.ts';
import type { SimulatedWebhooks } from './simulated-webhooks.ts';
import type { Universe } from './universe.ts';

/** Modules of user code that simulated actors run. */
export interface SimulatedCode {
  /** The modules are imported already; see openImportedModules. */
  readonly modules: ReadonlyMap<string, ModulesEvent>;
  readonly webhooks: SimulatedWebhooks;
  readonly extensions: SimulatedExtensions;
}

/** Returns the roles of a thread that begins at `entry`. */
export type SimulatedRoles = (entry: string, universe: Universe, code: SimulatedCode) => readonly Role[];
