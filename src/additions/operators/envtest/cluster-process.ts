/**
 * The process of a cluster for one test. The programs `etcd` and `kube-apiserver` connect with it through a socket.
 * It can be started before a test needs it. When a test takes it, it starts a successor for the next test. It ends
 * with the test, or when no test has taken it for some minutes, so no test ever sees the data of another. It works in
 * the folder of the sockets, in which it is started.
 */
import '../../cluster.ts';
import { rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { Channel } from '../../../cli/waiting/channel.ts';
import { Offer } from '../../../cli/waiting/handshake.ts';
import { readEnvtestOptions } from './core/envtest-options.ts';
import { isStandbyWanted, launch } from './launch.ts';
import type { FromCluster, ProgramChannel, ToCluster } from './messages.ts';
import { keyOf, socketName } from './sockets.ts';

/** A process that no test takes ends after this time. */
const waitMs = 3 * 60_000;
/** A program connects within this time after it has launched the process. */
const connectMs = 20_000;

const [, program = '', mode] = process.argv;
const shape = readEnvtestOptions(process.env);
if (typeof shape === 'string') throw new Error(shape);
const offer = mode === 'waiting' ? new Offer(keyOf(shape), waitMs) : null;
const abandoned = offer === null ? setTimeout(() => process.exit(0), connectMs) : undefined;

const succeed = (): void => {
  if (isStandbyWanted()) launch(program, 'waiting');
};
// Programs can connect while the code of the cluster is being loaded.
const hosted = import('./hosted-cluster.ts').then(({ HostedCluster }) => new HostedCluster(shape, succeed));
const used = new AbortController();

function attend(channel: ProgramChannel): void {
  clearTimeout(abandoned);
  used.abort();
  void hosted.then((cluster) => cluster.attend(channel));
}

const removeSocket = (): void => rmSync(socketName(process.pid), { force: true });
// A killed process can have had the same id.
removeSocket();
process.on('exit', removeSocket);
createServer((socket) => attend(new Channel(socket))).listen(socketName(process.pid));
if (offer !== null) {
  void offer.taken<object, true, ToCluster, FromCluster>(() => true).then(({ channel }) => attend(channel));
  await (await hosted).warmUp(used.signal);
}
