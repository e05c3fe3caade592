/**
 * Defines the scheduler's role (its actor type) for real threads. Its only port loads the modules with the user's
 * plugins.
 */

import { openModules } from '../../src/platform/io/user-modules/modules.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { schedulerActor } from './scheduler.ts';

export const schedulerRole = defineRole({
  name: 'scheduler',
  actor: schedulerActor,
  ports: { modules: openModules },
});
