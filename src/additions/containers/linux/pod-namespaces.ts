/**
 * The namespaces that the Linux containers of a pod share. Each pod has a network with one link to the machine, and the
 * address in its status. As for all pods of a cluster, this is an address in 127.0.0.0/8. So the pods of all runtimes
 * reach each other, Services and names in the same way. Linux does not route these addresses by default. It does so
 * for the links of the pods only.
 *
 *   machine:  127.70.1.3 dev tmc1a2b3c4  (a route for each pod)
 *   pod:      eth0 127.70.1.3, everything but 127.0.0.1 by way of the machine
 *
 * Packets to other machines cannot have such an address. For them, each pod also has an address like 240.70.1.3, which
 * no other network uses, and which the rules of the node replace with that of the machine.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { isIPv4 } from 'node:net';
import { join } from 'node:path';
import type { SandboxSpec } from '../../../kubernetes/ports/programs-port.ts';
import { sysctlFile } from '../oci/sysctls.ts';
import type { NodeNamespaces } from './node-namespaces.ts';

/** The paths of a pod's namespaces. Null means that the pod uses that of the machine. */
export interface PodNamespaces {
  readonly network: string | null;
  readonly ipc: string | null;
  readonly uts: string | null;
  readonly pid: string | null;
  readonly sharedMemory: string;
}

/** The address and the hardware address of the machine's end of each link. */
const gateway = '169.254.1.1';
const gatewayLink = '02:00:00:00:00:01';
const podLink = '02:00:00:00:00:02';
const linkDigits = 7;
/** The link to the cluster in a pod whose `eth0` belongs to CNI plugins. */
const clusterLink = 'cluster0';

/**
 * Arguments: folder, link, address of the pod, address of the node, host name, the name of the link in the pod, and for
 * each sysctl its file below /proc/sys and its value. The local table of the pod only has 127.0.0.1, so that the rest
 * of 127.0.0.0/8 leaves through the link. If the pod also has a network of CNI plugins, this link only leads to the
 * addresses of the cluster. Its connections then have the other address, which also other links of the machine accept.
 * Each program that a script starts delays the pod, so these scripts start few.
 */
const networkScript = `
folder=$1 link=$2 address=$3 node=$4 name=$5 inner=$6; shift 6
outer=240.\${address#*.}
unshare --net="$folder/net" --ipc="$folder/ipc" --uts="$folder/uts" sh -ec '
link=$1 address=$2 outer=$3 name=$4 inner=$5; shift 5
source=$address default="route add default via ${gateway} dev $inner src $outer"
if [ "$inner" != eth0 ]; then source=$outer default=; fi
# In a user namespace only the program may change the name.
{ echo "$name" > /proc/sys/kernel/hostname; } 2>/dev/null || hostname -- "$name"
echo 1 > /proc/sys/net/ipv4/conf/default/route_localnet
echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start
while [ $# -gt 0 ]; do printf %s "$2" > "/proc/sys/$1"; shift 2; done
exec ip -batch - <<END
link add $inner address ${podLink} type veth peer name $link address ${gatewayLink} netns 1
link set lo up
addr del 127.0.0.1/8 dev lo
addr add 127.0.0.1/32 dev lo
addr add $address/32 dev $inner
addr add $outer/32 dev $inner
link set $inner up
route add ${gateway}/32 dev $inner scope link
route add 127.0.0.0/8 via ${gateway} dev $inner src $source
$default
neigh replace ${gateway} lladdr ${gatewayLink} dev $inner nud permanent
END
' pod "$link" "$address" "$outer" "$name" "$inner" "$@"
for name in route_localnet forwarding; do echo 1 > "/proc/sys/net/ipv4/conf/$link/$name"; done
ip -batch - <<END
link set $link up
route add $address/32 dev $link src $node table local
route add $outer/32 dev $link
neigh replace $address lladdr ${podLink} dev $link nud permanent
neigh replace $outer lladdr ${podLink} dev $link nud permanent
END
`;

/** Runs beside the other scripts, which do not need the mount. */
const sharedMemoryScript = `
mount -t tmpfs -o nosuid,nodev,noexec,mode=1777,size=64m shm "$1/shm" &
memory=$!
`;
const sharedMemoryEnd = 'wait "$memory"';

/** Process 1 of a pod whose containers see each other's processes. It collects processes that have ended. */
const processesScript = `
unshare --pid="$1/pid" --fork --kill-child sh -c 'while :; do sleep 3600; done' </dev/null >/dev/null 2>&1 &
echo $! > "$1/pause"
while ! grep -q " $1/pid " /proc/self/mountinfo; do sleep 0.01; done
`;

const removalScript = `
if [ -e "$1/pause" ]; then kill -KILL "$(cat "$1/pause")" || true; fi
ip link delete "$2" 2>/dev/null || true
umount -l "$1/net" "$1/ipc" "$1/uts" "$1/pid" "$1/shm" 2>/dev/null || true
`;

/**
 * Creates the namespaces of a pod. `folder` is a new folder, and `nodeAddress` one of the machine's addresses. With
 * `hasCni`, plugins will add another link.
 */
export async function makePodNamespaces(
  node: NodeNamespaces,
  folder: string,
  { hostname, address, namespaces }: SandboxSpec,
  nodeAddress: string,
  hasCni: boolean,
): Promise<PodNamespaces> {
  if (address !== null && !isIPv4(address)) throw new Error(`a pod needs an IPv4 address, not ${address}`);
  mkdirSync(join(folder, 'shm'), { recursive: true, mode: 0o755 });
  for (const name of ['net', 'ipc', 'uts', 'pid']) writeFileSync(join(folder, name), '');
  const { processes, hasMachineIpc = false, isOffline = false, sysctls = [] } = namespaces;
  const settings = sysctls.flatMap(({ name, value }) => [sysctlFile(name), value]);
  const scripts = [
    ...(hasMachineIpc ? [] : [sharedMemoryScript]),
    ...(processes === 'pod' ? [processesScript] : []),
    ...(address === null ? [] : [networkScript]),
    ...(hasMachineIpc ? [] : [sharedMemoryEnd]),
  ];
  const inner = hasCni ? clusterLink : 'eth0';
  const args = [folder, linkOf(node, folder), address ?? '', nodeAddress, hostname, inner, ...settings];
  await node.run(scripts.join('\n'), args);
  const isOwn = address !== null;
  return {
    network: isOwn ? join(folder, 'net') : isOffline ? 'own' : null,
    ipc: hasMachineIpc ? null : isOwn ? join(folder, 'ipc') : 'own',
    uts: isOwn ? join(folder, 'uts') : null,
    pid: processes === 'node' ? null : processes === 'pod' ? join(folder, 'pid') : 'own',
    sharedMemory: hasMachineIpc ? '/dev/shm' : join(folder, 'shm'),
  };
}

export async function removePodNamespaces(node: NodeNamespaces, folder: string): Promise<void> {
  await node.run(removalScript, [folder, linkOf(node, folder)]);
  await rm(folder, { recursive: true, force: true });
}

/** Returns the name of the pod's link on the machine. It has 15 characters, the maximum of Linux. */
export function linkOf({ linkPrefix }: NodeNamespaces, folder: string): string {
  return `${linkPrefix}${createHash('sha256').update(folder).digest('hex').slice(0, linkDigits)}`;
}
