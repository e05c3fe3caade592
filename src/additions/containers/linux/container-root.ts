/**
 * The root file system of a Linux container: the files of its image, and above them a folder with its changes. If the
 * machine does not allow such overlays, the files are copied.
 *
 *   FOLDER/root       what the container sees
 *   FOLDER/changes    what it has changed
 *   FOLDER/files      files that the cluster writes, such as /etc/hosts
 *   FOLDER/bundle     the specification for runc
 */
import { chmodSync, lstatSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join, normalize } from 'node:path';
import type { ContainerFile } from '../../../kubernetes/ports/programs-port.ts';
import type { BindMount, Device } from '../oci/specification.ts';
import type { Volume } from '../programs/folders.ts';
import { writeRootFiles } from '../programs/root-files.ts';
import { isInUserNamespace, type NodeNamespaces } from './node-namespaces.ts';
import { giveToGroup } from './volume-group.ts';

/**
 * Mounts the root and then runs the program after the first arguments: the folder of the container, the root of the
 * image, and another option of the mount. The mount belongs to a namespace that ends with the program. The file
 * `started` is older than all changes.
 */
const rootScript = `
cd "\${2%/*}"
options="lowerdir=\${2##*/},upperdir=$1/changes,workdir=$1/work,$3"
if [ ! -e "$1/copied" ] && ! mount -t overlay overlay -o "$options" "$1/root" 2>/dev/null; then
  [ ! -e "$1/started" ]
  cp -a --reflink=auto "$2/." "$1/root"
  : > "$1/copied"
fi
[ -e "$1/started" ] || : > "$1/started"
shift 3
exec "$@"
`;

/**
 * Arguments: for each volume in memory its path, and the options of its mount. Without a size, Linux lets the files
 * have half of the machine's memory. A pod keeps its volumes when it gets another sandbox.
 */
const memoryScript = `
while [ $# -gt 0 ]; do
  mountpoint -q "$1" || mount -t tmpfs -o "$2" tmpfs "$1"
  shift 2
done
`;

/** Creates the folders and files of a container, and returns the mounts of the files. */
export async function makeContainerRoot(
  folder: string,
  imageRoot: string,
  files: readonly ContainerFile[],
  mounts: readonly BindMount[],
): Promise<readonly BindMount[]> {
  for (const name of ['root', 'changes', 'work', 'bundle']) mkdirSync(join(folder, name), { recursive: true });
  chmodSync(join(folder, 'changes'), statSync(imageRoot).mode);
  const ownFiles = join(folder, 'files');
  await writeRootFiles(ownFiles, files);
  const binds = files.map(({ path }) => {
    const containerPath = normalize(`/${path}`);
    return { containerPath, source: join(ownFiles, containerPath), isReadOnly: false };
  });
  // All users of a container can write its termination message.
  for (const { source, containerPath } of binds) chmodSync(source, containerPath.startsWith('/etc/') ? 0o644 : 0o666);
  return binds.filter(({ containerPath }) => !mounts.some((mount) => mount.containerPath === containerPath));
}

/** Returns the command line that mounts the root of a container and then runs another command line. */
export function withRoot(folder: string, imageRoot: string, line: readonly string[]): readonly string[] {
  const own = ['unshare', '--mount', '--propagation', 'slave', 'sh', '-ec', rootScript, 'threemaster'];
  // In a user namespace, the marks for removed files need other attributes.
  return [...own, folder, imageRoot, isInUserNamespace() ? 'userxattr' : 'redirect_dir=off', ...line];
}

/** Prepares the volumes of a pod: mounts those in memory, and gives access to all users or to a group. */
export async function openVolumes(node: NodeNamespaces, volumes: readonly Volume[], gid: number | undefined) {
  const own = volumes.filter(({ content }) => content.type !== 'host');
  for (const { path, content } of own) if (content.type === 'empty') chmodSync(path, 0o777);
  const inMemory = own.flatMap(({ path, content }) => {
    if (content.type !== 'empty' || !content.isMemory) return [];
    const { sizeLimitBytes } = content;
    return [path, sizeLimitBytes > 0 ? `mode=777,size=${sizeLimitBytes}` : 'mode=777'];
  });
  if (inMemory.length > 0) await node.run(memoryScript, inMemory);
  if (gid === undefined) return;
  for (const { path, isReadOnly } of own) await giveToGroup(path, gid, isReadOnly, node.pathOf(''));
}

const fileTypes = 0o170000;
const characterDevice = 0o020000;
const permissions = 0o777;

/** Returns the devices of the machine, for privileged containers. */
export function machineDevices(): readonly Device[] {
  return readdirSync('/dev').flatMap((name): Device[] => {
    const path = join('/dev', name);
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats === undefined || (!stats.isCharacterDevice() && !stats.isBlockDevice())) return [];
    const type = (stats.mode & fileTypes) === characterDevice ? 'c' : 'b';
    const { uid, gid, rdev, mode } = stats;
    return [{ path, type, major: majorOf(rdev), minor: minorOf(rdev), fileMode: mode & permissions, uid, gid }];
  });
}

/** The numbers of a device, as in makedev(3) of glibc. */
function majorOf(device: number): number {
  return (device >>> 8) & 0xfff;
}

function minorOf(device: number): number {
  return (device & 0xff) | ((device >>> 12) & 0xfff00);
}
