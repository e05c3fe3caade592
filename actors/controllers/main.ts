/**
 * The roles of the thread that runs controllers: the actor that takes part in the election, and the controllers that it
 * starts.
 */

import { openCertificateAuthority } from '../../src/platform/io/crypto/certificate-authority.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { controllerActor } from './controller.ts';
import { controllersActor } from './controllers.ts';

export const controllersRole = defineRole({ name: 'controllers', actor: controllersActor });
export const controllerRole = defineRole({
  name: 'controller',
  actor: controllerActor,
  ports: { certificates: openCertificateAuthority },
});
