/**
 * The process of a cluster for one test. The programs `etcd` and `kube-apiserver` connect with it through a socket.
 * It can be started before a test needs it. When a test takes it, it starts a successor for the next test. It ends
 * with the test, or when no test has taken it for some minutes, so no test ever sees the data of another. It works in
 * the folder of the sockets, in which it is started.
 */
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { argv, pid } from 'node:process';
import { readEnvtestOptions } from '../../../src/tools/cli/envtest/envtest-options.ts';
import { receive } from '../json-lines.ts';
import { ownFingerprint } from '../standby/own-fingerprint.ts';
import { announce } from '../standby/pid-files.ts';
import { isStandbyWanted, launch } from './launch.ts';
import { send, type ToCluster } from './messages.ts';
import { openScriptPipes, removeScriptPipes } from './script-calls.ts';
import { type ClusterHandle, handleEtcd, handleServer, type ScriptConnection } from './script-programs.ts';
import { keyOf, removeSocket, renamed, takenName, waitingName, waitingSockets } from './sockets.ts';

/** A process that no test takes ends after this time. */
const waitMs = 3 * 60_000;
/** A program connects within this time after it has taken the process. */
const connectMs = 20_000;

const [, program = '', mode] = argv;
const shape = readEnvtestOptions(process.env);
if (typeof shape === 'string') throw new Error(shape);
const folder = process.cwd();
const key = keyOf(shape);
const taken = takenName(pid);
if (mode === 'waiting' && waitingSockets(key).length > 0) process.exit(0);
const name = mode === 'waiting' ? waitingName(key, pid) : taken;

/** True when a program has connected. */
let isUsed = false;
const use = (): void => {
  isUsed = true;
  notice?.withdraw();
};

const host: ClusterHandle = {
  take: (visitor, message) => void hosted.then((cluster) => cluster.take(visitor, message)),
  left: (visitor) => void hosted.then((cluster) => cluster.left(visitor)),
};

const server = createServer((socket) => {
  use();
  const visitor: ScriptConnection = { send: (message) => send(socket, message) };
  receive<ToCluster>(socket, (message) => host.take(visitor, message));
  socket.on('error', () => {});
  socket.on('close', () => host.left(visitor));
});
server.listen(name);
if (mode === 'waiting') {
  openScriptPipes(pid, (script, call) => {
    use();
    if (script === 'etcd') handleEtcd(call, host, pid, `${folder}/${taken}`);
    else handleServer(call, host);
  });
}
process.on('exit', () => {
  removeSocket(taken);
  removeScriptPipes(pid);
});

const notice = mode === 'waiting' ? announce(folder, ownFingerprint(), waitMs, endUnused) : null;
if (notice === null) setTimeout(endUnlessConnected, connectMs);

/** Ends the process, unless a program has taken it just now. */
function endUnused(): void {
  if (!renamed(name, taken) && existsSync(taken)) setTimeout(endUnlessConnected, connectMs);
  else endUnlessConnected();
}

function endUnlessConnected(): void {
  if (!isUsed) process.exit(0);
}

const succeed = (): void => {
  if (isStandbyWanted()) launch(program, 'waiting');
};

// Programs can connect while the code of the cluster is being loaded.
const hosted = import('./hosted-cluster.ts').then(({ HostedCluster }) => new HostedCluster(shape, succeed));
