/** The scheduler role. It has a port that loads modules with the user's plugins. */

import { openModules } from '../../src/platform/io/user-modules/modules.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { schedulerActor } from './scheduler.ts';

export const schedulerRole = defineRole({
  name: 'scheduler',
  actor: schedulerActor,
  ports: { modules: openModules },
});
