/**
 * Our stand-in for the `kube-apiserver` binary of envtest. It parses its flags, and sends them to the cluster process
 * that our `etcd` has started, which then serves the API. If `--etcd-servers` names a real etcd, it starts a cluster
 * process itself.
 */

import { connect } from 'node:net';
import { basename, dirname } from 'node:path';
import { connectIn } from '../../../cli/waiting/channel.ts';
import { Deadline, realTime } from '../../../waiting/deadline.ts';
import { waitUntil } from '../../../waiting/wait-until.ts';
import { readServerFlags, type ServerRequest } from './core/server-request.ts';
import { type EtcdAddress, exitWith } from './etcd-program.ts';
import { bare, socketPath } from './etcd-responses.ts';
import { openCluster } from './launch.ts';
import type { ClusterChannel, ToCluster } from './messages.ts';
import { type FromCluster } from './messages.ts';
import { withPaths } from './server-paths.ts';

const askTimeoutMs = 20_000;
const etcdTimeoutMs = 60_000;

/** Runs until it gets a signal. `typedIn` is the folder to which relative paths refer. */
export async function runServer(given: readonly string[], address: EtcdAddress, typedIn: string): Promise<void> {
  const read = readServerFlags(given);
  if (read.type === 'refused') return exitWith(read.text, read.exitCode);
  if (read.type !== 'serve') return;
  const request = withPaths(read.request, typedIn);
  const { channel, isOwn } = await clusterOf(request, address).catch((error: Error) =>
    exitWith(`kube-apiserver: ${error.message}\n`, 1),
  );
  let isEnding = false;
  channel.receive((message) => {
    if (message.type === 'failed') exitWith(`Error: ${message.message}\n`, 1);
    if (message.type === 'log') process.stderr.write(`${message.text}\n`);
    if (message.type === 'ended') process.exit(0);
  });
  void channel.closed.then(() =>
    isEnding ? process.exit(0) : exitWith('kube-apiserver: the cluster has stopped\n', 1),
  );
  if (isOwn) channel.send({ type: 'hold', ineffective: [] });
  channel.send({ type: 'serve', request });
  const end = (): void => {
    if (isEnding) process.exit(1);
    isEnding = true;
    channel.send({ type: 'end' });
  };
  process.on('SIGTERM', end).on('SIGINT', end);
}

/** Returns the cluster of the program `etcd`, or a new one that has its data in a real etcd. */
async function clusterOf(
  request: ServerRequest,
  address: EtcdAddress,
): Promise<{ channel: ClusterChannel; isOwn: boolean }> {
  const { servers } = request.etcd;
  // The cluster process checks the settings too. They are checked here before waiting for etcd, so that a mistake is
  // reported at once.
  const checkSettings = (): Promise<unknown> =>
    import('./api-server-settings.ts').then(({ settingsOf }) => settingsOf(request, true));
  const path = await awaitEtcd(servers, checkSettings);
  if (path === null) return { channel: (await openCluster(address.program, address.key)).channel, isOwn: true };
  // The whole path can be too long for a socket.
  process.chdir(dirname(path));
  const channel = await connectIn<FromCluster, ToCluster>('.', basename(path));
  if (channel === null) throw new Error(`the cluster behind the etcd at ${servers[0]} has stopped`);
  return { channel, isOwn: false };
}

/**
 * Waits until one of the servers responds, because tests can start both programs at once. Returns the socket of its
 * cluster, or null for a real etcd.
 */
async function awaitEtcd(servers: readonly string[], beforeWaiting: () => Promise<unknown>): Promise<string | null> {
  const deadline = new Deadline(realTime, etcdTimeoutMs);
  const firstResponse = async (): Promise<string | null> => {
    for (const url of servers) {
      const response = await askForSocket(url);
      if (response !== null) return response;
    }
    return null;
  };
  const response = (await firstResponse()) ?? (await beforeWaiting().then(() => waitUntil(deadline, firstResponse)));
  if (response !== null) return /^HTTP\/1\.1 200 [\s\S]*?\r\n\r\n(\/.+)$/.exec(response)?.[1] ?? null;
  throw new Error(`no etcd is listening at ${servers.join(', ')} after ${etcdTimeoutMs / 1000} s; start etcd as well`);
}

/** Asks an etcd for the socket of its cluster. Resolves with its reply, or with null if nothing listens. */
function askForSocket(url: string): Promise<string | null> {
  const { hostname, port, protocol } = new URL(url);
  return new Promise((respond) => {
    let text: string | null = null;
    const socket = connect(Number(port || (protocol === 'http:' ? 80 : 443)), bare(hostname), () => {
      text = '';
      // Only a real etcd has TLS.
      if (protocol !== 'http:') socket.destroy();
      else socket.write(`GET ${socketPath} HTTP/1.1\r\nHost: ${hostname}\r\nConnection: close\r\n\r\n`);
    });
    socket.setTimeout(askTimeoutMs, () => socket.destroy());
    socket.setEncoding('utf8').on('data', (part) => {
      text += String(part);
    });
    socket.on('error', () => {});
    socket.on('close', () => respond(text));
  });
}
