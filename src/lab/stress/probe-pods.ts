/**
 * Runs the probes of containers at once, so that a stress run need not wait until the kubelet does. The kubelet does
 * not learn these results.
 */

import { podName } from '../../cluster/api/pod-reports.ts';
import type { ClusterView } from '../../cluster/inspection.ts';
import { isBeingDeleted, nameOf, namespaceOf } from '../../kubernetes/api/object-meta.ts';
import { probeActionOf, probeText } from '../../kubernetes/client/probe-action.ts';
import { containersOf, statusesOf } from '../../kubernetes/kinds/pod/references.ts';
import type { Container, Pod, Probe } from '../../kubernetes/kinds/pod/types.ts';
import { runtimeOf } from '../../kubernetes/protocol/runtime.ts';
import { startupMs } from './core/container-ends.ts';
import { builtInPod } from './core/evidence/containers.ts';

export interface FailedProbe {
  readonly place: string;
  /** Such as `container web failed its liveness probe`. */
  readonly name: string;
  readonly action: string;
  /** False while the kubelet does not run it yet, because of `initialDelaySeconds`. */
  readonly isDue: boolean;
}

/** Runs the liveness probes of the containers that have started, and the readiness probes of the ready ones. */
export async function failingProbes(view: ClusterView, pods: readonly Pod[]): Promise<readonly FailedProbe[]> {
  const own = pods.filter((pod) => !builtInPod.test(nameOf(pod)) && !isBeingDeleted(pod));
  const failures = own.flatMap((pod) =>
    containersOf(pod).flatMap((container) => {
      const {
        started,
        ready,
        state,
        containerID = '',
      } = statusesOf(pod).find(({ name }) => name === container.name) ?? {};
      const probes = { liveness: started && container.livenessProbe, readiness: ready && container.readinessProbe };
      const ageMs = view.clock.wallMs() - Date.parse(state?.running?.startedAt ?? '');
      return Object.entries(probes).map(async ([type, probe]) => {
        if (!probe || (await passes(view, { pod, container, id: containerID.replace(/.*\//, '') }, probe))) return [];
        return {
          place: podName(namespaceOf(pod), nameOf(pod)),
          name: `container ${container.name} failed its ${type} probe`,
          action: probeText(probe),
          isDue: ageMs >= (probe.initialDelaySeconds ?? 0) * 1_000 + startupMs,
        };
      });
    }),
  );
  return (await view.clock.drive(Promise.all(failures))).flat();
}

interface ProbeTarget {
  readonly pod: Pod;
  readonly container: Container;
  readonly id: string;
}

/** As for the kubelet, a probe that cannot be carried out says nothing about the container. */
async function passes({ actors }: ClusterView, { pod, container, id }: ProbeTarget, probe: Probe): Promise<boolean> {
  const runtime = runtimeOf(pod.spec.nodeName ?? '');
  const timeoutMs = (probe.timeoutSeconds ?? 1) * 1_000;
  const action = probeActionOf(probe, container, pod.status?.podIP ?? '');
  const common = { containerId: id, timeoutMs };
  const outcome = await (action === null
    ? actors.ask(
        runtime,
        { type: 'execSync', request: { command: probe.exec?.command ?? [], ...common } },
        2 * timeoutMs,
      )
    : actors.ask(runtime, { type: 'probe', request: { action, ...common } }, 2 * timeoutMs));
  if (outcome.type !== 'reply') return true;
  const { reply } = outcome;
  if (reply.type === 'failed') return reply.code !== 'timedOut';
  return 'exitCode' in reply ? reply.exitCode === 0 : reply.isSuccessful;
}
