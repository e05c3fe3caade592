/**
 * The types through which a simulation gets the code of its actors. A role is a type of actor, and an entry is a type
 * of thread. actors/simulation/roles.ts provides the roles, with simulated ports in place of real I/O.
 */

import type { OpenPort } from '../../runtime/actor/port.ts';
import type { Role } from '../../runtime/actor/role.ts';
import type { ModulesArgs, ModulesEvent } from '../../runtime/ports/modules-port.ts';
import type { Universe } from '../../runtime/sim/universe.ts';
import type { SimulatedPods } from '../ports/simulated-pods.ts';
import type { SimulatedExtensions } from './simulated-extensions.ts';
import type { SimulatedWebhooks } from './simulated-webhooks.ts';

/** Modules of user code that simulated actors run. */
export interface SimulatedCode {
  readonly modules: OpenPort<ModulesEvent, ModulesArgs>;
  /** Absent unless the cluster has the runtime `worker`. */
  readonly pods?: SimulatedPods | undefined;
  readonly webhooks: SimulatedWebhooks;
  readonly extensions: SimulatedExtensions;
}

/** Returns the roles of a thread that begins at `entry`. */
export type SimulatedRoles = (entry: string, universe: Universe, code: SimulatedCode) => readonly Role[];
