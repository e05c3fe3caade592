/**
 * Handles the kill of a spawned actor that blocks its thread, for example in an endless loop. Such an actor never
 * yields, so the only way to kill it is to replace the whole thread.
 */
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';

/**
 * Kills and restarts a blocked thread of spawned actors, unless that would affect other actors than `path` and its
 * children.
 */
export async function unblockThread(
  fabric: Pick<Fabric, 'isBlocked'>,
  launcher: Launcher,
  thread: string,
  path: string,
): Promise<void> {
  const ownCount = launcher.topology.actorAt(path) === undefined ? 0 : 1;
  if (launcher.topology.countOn(thread) > ownCount) return;
  if (!launcher.children.areAllWithin(thread, [path]) || !(await fabric.isBlocked(thread))) return;
  await launcher.kill(thread);
  await launcher.startAgain(thread);
}
