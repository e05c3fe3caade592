/** An actor that never yields can only be killed with its thread. */
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';

/** Replaces a blocked thread of spawned actors, if that hits no other actor than `path` and its children. */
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
