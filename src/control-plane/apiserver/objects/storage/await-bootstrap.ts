/** Lets requests wait until the initial objects of the cluster exist. */
import { type Flow, waitFor } from '../../../../runtime/actor/flow.ts';
import type { ObjectEnvironment } from '../environment.ts';
import { waitForCache } from './store-client.ts';

/** The signal that the initial objects exist. */
export const bootstrapSignal = 'bootstrap';
/** The signal that the default roles exist. */
export const permissionsSignal = 'rights';

/** Waits until the initial objects, such as the namespace `default`, exist. */
export function* awaitBootstrap(environment: ObjectEnvironment): Flow<void> {
  while (!environment.isBootstrapped) yield* waitFor(bootstrapSignal);
}

/** Waits until the cache contains the default roles. */
export function* awaitPermissions(environment: ObjectEnvironment): Flow<void> {
  while (!environment.hasPermissions) yield* waitFor(permissionsSignal);
  yield* waitForCache(environment, environment.permissionsRevision);
}
