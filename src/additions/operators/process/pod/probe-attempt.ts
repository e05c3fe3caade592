/**
 * Runs one startup or liveness probe against the local process of an operator, with the kubelet's own probe code.
 * prober.ts decides when.
 */

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { Probe } from '../../../../kubernetes/kinds/pod/types.ts';
import { probeCommandOf } from '../../../../kubernetes/kinds/pod/variable-references.ts';
import { shortened } from '../../../../lab/reports/core/format.ts';
import { OpenSockets } from '../../../../platform/io/sockets/listening.ts';
import { signalTree } from '../../../../platform/system/processes.ts';
import { clearTimeout, setTimeout } from '../../../../waiting/real-timers.ts';
import { probeNetwork } from '../../../containers/programs/network-probe.ts';
import type { Workspace } from '../workspace.ts';
import type { OperatorPod } from './operator-pod.ts';

const host = '127.0.0.1';

/** Resolves with the reason why the probe has failed, or with null. */
export async function attemptProbe(
  probe: Probe,
  pod: OperatorPod,
  workspace: Workspace,
  timeoutMs: number,
): Promise<string | null> {
  const action = pod.container?.probeAction(probe) ?? null;
  if (action === null) return execute(probeCommandOf(probe, pod.container?.spec ?? {}), pod, workspace, timeoutMs);
  const refused = `nothing listens on port ${action.port}`;
  if (action.type === 'tcp') return (await pod.isListening(action.port)) ? null : refused;
  // The port can be in another network namespace.
  const relay = createServer({ pauseOnConnect: true }, (socket) => pod.pass(socket, action.port));
  const sockets = new OpenSockets(relay);
  await once(relay.listen(0, host), 'listening');
  const { port } = relay.address() as AddressInfo;
  const relayed = action.type === 'grpc' ? { ...action, port } : { ...action, host, port };
  const { isSuccessful, message } = await probeNetwork(relayed, host, timeoutMs);
  relay.close();
  sockets.destroy();
  if (isSuccessful) return null;
  const isBroken = /ECONNRESET|EPIPE|socket hang up|socket disconnected/.test(message);
  return isBroken && !(await pod.isListening(action.port)) ? refused : message.replace(`:${port}`, `:${action.port}`);
}

async function execute(
  command: readonly string[],
  pod: OperatorPod,
  workspace: Workspace,
  timeoutMs: number,
): Promise<string | null> {
  const child = await workspace.start(pod.inside(command), pod.variables(), 'ignore');
  const timer = setTimeout(() => signalTree(child, 'SIGKILL'), timeoutMs);
  const [code] = await once(child, 'exit');
  clearTimeout(timer);
  if (code === 0) return null;
  return `\`${shortened(command.join(' '))}\` ${code === null ? 'did not finish' : `ended with exit code ${code}`}`;
}
