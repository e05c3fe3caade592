/** Words the notes with which a trace shows the failed probes and hooks of a pod. */
import type { ProbeAction } from '../../../kubernetes/ports/programs-port.ts';

/** Returns a text such as `its probe GET /ready on port 80: status 503`. `message` is that of the kubelet. */
export function probeText(probe: ProbeAction, message: string): string {
  const reason = message
    .replace('HTTP probe failed with statuscode:', 'status')
    .replace(/^(?:Get "[^"]*": )?(?:dial tcp \S+ (?:connect: )?)?/, '')
    .replace('context deadline exceeded', 'timed out');
  if (probe.type !== 'http')
    return `its ${probe.type === 'tcp' ? 'TCP' : 'gRPC'} probe on port ${probe.port}: ${reason}`;
  return `its ${probe.isHook === true ? 'hook' : 'probe'} GET ${probe.path} on port ${probe.port}: ${reason}`;
}

/** The runtime cannot tell an exec probe from a hook or from `kubectl exec`. The code comes first, as a line is cut. */
export function execText(command: readonly string[], exitCode: number): string {
  return `an exec with code ${exitCode}: ${command.join(' ')}`;
}
