/**
 * Restricts a pod's port to the OS user who runs the cluster. Such a private port belongs to a server, such as a
 * database, whose clients could act as that user. The owner of a connecting socket is looked up in /proc/net/tcp. Each
 * proxy in front of the port must check its own clients too, because the server only sees the proxy's user.
 */
import { readFileSync } from 'node:fs';
import { isIPv4, type Socket } from 'node:net';
import { threadId } from 'node:worker_threads';
import { machineHost } from '../../../kubernetes/ports/pod-faults.ts';
import type { PodPort } from '../../system/port-table.ts';
import { portTable } from './port-mapping.ts';

/** Linux lists its sockets in parts, so a row can be missed while others come and go. */
const readsMax = 3;
/** An IPv6 socket that is connected to an IPv4 address is in the second table, where its addresses have a prefix. */
const tables = [
  { path: '/proc/net/tcp', prefix: '' },
  { path: '/proc/net/tcp6', prefix: '0000000000000000FFFF0000' },
];

/** Call this before the server listens. It lasts until this thread ends, because connections outlive a listener. */
export function makePrivate(port: PodPort): void {
  if (!isPrivatePort(port)) portTable()?.setPrivate(port, { thread: threadId, parent: threadId });
}

export function isPrivatePort(port: PodPort): boolean {
  return portTable()?.isPrivate(port) ?? false;
}

/**
 * Returns `own` if an accepted connection is known to be from the cluster's user or one of its pods. Nobody can tell
 * who has opened one that is `closed` already, such as that of a probe. `pod` is the address of the server's pod.
 */
export function peerOf(socket: Socket, pod?: string): 'own' | 'closed' | 'stranger' {
  const peer = endOf(socket.remoteAddress, socket.remotePort);
  const own = endOf(socket.localAddress, socket.localPort, pod);
  if (peer === null || own === null) return 'closed';
  for (let reads = 0; reads < readsMax; reads += 1) {
    const row = rowOf(peer, own);
    // A socket that its program has closed has no inode, and can have the user 0.
    if (row?.inode === 0) return 'closed';
    if (row !== null) return row.user === process.geteuid?.() ? 'own' : 'stranger';
    if (portTable()?.hasNamespace(peer.host)) return 'own';
  }
  return 'stranger';
}

/** Returns the real address and port of one end of a connection, given those that a pod sees. */
function endOf(address = '', port = 0, pod?: string): PodPort | null {
  const host = address.replace('::ffff:', '');
  if (host === machineHost && pod !== undefined)
    return { host, port: portTable()?.listenerAt('tcp', 'loopback', { host: pod, port }) ?? port };
  return isIPv4(host) ? { host, port: portTable()?.machinePortOf('tcp', { host, port }) ?? port } : null;
}

/** Finds the socket with these ends. See proc_net_tcp in the documentation of Linux. */
function rowOf(local: PodPort, remote: PodPort): { readonly user: number; readonly inode: number } | null {
  for (const { path, prefix } of tables) {
    const row = new RegExp(`: ${prefix}${hexOf(local)} ${prefix}${hexOf(remote)}(?: \\S+){4} +(\\d+) +\\S+ (\\d+)`);
    const [, user, inode] = row.exec(textOf(path)) ?? [];
    if (user !== undefined) return { user: Number(user), inode: Number(inode) };
  }
  return null;
}

function hexOf({ host, port }: PodPort): string {
  const address = Buffer.from(host.split('.').map(Number).reverse()).toString('hex');
  return `${address}:${port.toString(16).padStart(4, '0')}`.toUpperCase();
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
