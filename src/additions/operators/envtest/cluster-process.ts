/**
 * The entry point of the process that runs the cluster for one envtest suite. Our stand-ins for `etcd` and
 * `kube-apiserver` (program.ts) connect to it through a Unix socket in its working directory.
 *
 * The process can be started in advance, as a spare. When a test claims it, it starts the spare for the next test. It
 * ends with the test, or when no test has claimed it for some minutes, so no test ever sees the data of another.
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
const envtestOptions = readEnvtestOptions(process.env);
if (typeof envtestOptions === 'string') throw new Error(envtestOptions);
const offer = mode === 'waiting' ? new Offer(keyOf(envtestOptions), waitMs) : null;
const abandoned = offer === null ? setTimeout(() => process.exit(0), connectMs) : undefined;

const launchSpare = (): void => {
  if (isStandbyWanted()) launch(program, 'waiting');
};
// Programs can connect while the code of the cluster is being loaded.
const hosted = import('./hosted-cluster.ts').then(
  ({ HostedCluster }) => new HostedCluster(envtestOptions, launchSpare),
);
const used = new AbortController();

function accept(channel: ProgramChannel): void {
  clearTimeout(abandoned);
  used.abort();
  void hosted.then((cluster) => cluster.accept(channel));
}

const removeSocket = (): void => rmSync(socketName(process.pid), { force: true });
// A killed process can have had the same id.
removeSocket();
process.on('exit', removeSocket);
createServer((socket) => accept(new Channel(socket))).listen(socketName(process.pid));
if (offer !== null) {
  void offer.taken<object, true, ToCluster, FromCluster>(() => true).then(({ channel }) => accept(channel));
  await (await hosted).warmUp(used.signal);
}
