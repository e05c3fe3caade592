/** Does for the scripts `etcd` and `kube-apiserver` what the programs in Node.js do in processes of their own. */
import { rmSync, writeFileSync } from 'node:fs';
import { etcdFlags } from '../../../src/tools/cli/envtest/flag-tables.ts';
import { ineffectiveEtcdFlags } from '../../../src/tools/cli/envtest/ineffective-flags.ts';
import { readFlags } from '../../../src/tools/cli/envtest/read-flags.ts';
import { readServerFlags } from '../../../src/tools/cli/envtest/server-request.ts';
import { answerAt, clientUrlsOf } from './etcd-answers.ts';
import type { FromCluster, ToCluster } from './messages.ts';
import type { ScriptCall } from './script-calls.ts';
import { withPaths } from './server-paths.ts';

/** The cluster, from the view of a program. */
export interface ClusterHandle {
  take(visitor: ScriptConnection, message: ToCluster): void;
  left(visitor: ScriptConnection): void;
}

/** A program that is connected with the cluster. */
export interface ScriptConnection {
  send(message: FromCluster): void;
}

/** `socket` is the path at which other programs reach the cluster. */
export function handleEtcd(call: ScriptCall, host: ClusterHandle, pid: number, socket: string): void {
  const flags = readFlags(etcdFlags, call.given);
  const refuse = (text: string, code: number): void => {
    call.print(text);
    call.exit(code);
    call.whenGone(() => process.exit(0));
  };
  if (flags.type !== 'flags') return refuse(flags.type === 'refused' ? flags.text : '', 2);
  const urls = clientUrlsOf(flags.values);
  // The script `kube-apiserver` finds this process by the port in its flags.
  const files = urls.map((url) => `port-${new URL(url).port}`);
  for (const file of files) writeFileSync(file, `${pid}\n`, { mode: 0o600 });
  const removeFiles = (): void => {
    for (const file of files.splice(0)) rmSync(file, { force: true });
  };
  const close = answerAt(urls, Promise.resolve(socket), (problem) => refuse(`etcd: ${problem}`, 1));
  const visitor: ScriptConnection = { send: () => {} };
  host.take(visitor, { type: 'hold', ineffective: ineffectiveEtcdFlags(flags.values) });
  // The next etcd may have the same port.
  call.whenAsked(() => {
    close();
    removeFiles();
    call.exit(0);
  });
  process.on('exit', removeFiles);
  call.whenGone(() => host.left(visitor));
}

export function handleServer(call: ScriptCall, host: ClusterHandle): void {
  const read = readServerFlags(call.given);
  if (read.type !== 'serve') {
    if (read.type === 'refused') call.print(read.text);
    return call.exit(read.type === 'refused' ? read.exitCode : 0);
  }
  const visitor: ScriptConnection = {
    send: (message) => {
      if (message.type === 'log') call.print(message.text);
      if (message.type === 'ended') call.exit(0);
      if (message.type !== 'failed') return;
      call.print(`Error: ${message.message}`);
      call.exit(1);
    },
  };
  host.take(visitor, { type: 'serve', request: withPaths(read.request, call.folder) });
  call.whenAsked(() => host.take(visitor, { type: 'end' }));
  call.whenGone(() => host.left(visitor));
}
