/**
 * Changes the resources of a running container: the runtime does that in place, unless the container's resize policy
 * asks for a restart.
 * Models kubernetes pkg/kubelet/kuberuntime/kuberuntime_manager.go computePodResizeAction and doPodResizeAction.
 */
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import type { ResourceRequirements } from '../../../kubernetes/kinds/pod/types.ts';
import type { RuntimeLimits } from '../../../kubernetes/protocol/runtime.ts';
import type { PodScope } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import { cpuRequestOf, limitsOf } from './container-config.ts';
import type { ContainerRecord, Operation } from './container-record.ts';

/** Tells whether a container does not have its allocated resources yet. */
export function isResizing({ instance, actuated, spec, isRestarting }: ContainerRecord): boolean {
  return (
    isRestarting || (instance?.state === 'running' && actuated !== null && !isSame(actuated, spec.resources ?? {}))
  );
}

/** Takes the next step of a resize, if there is one. Returns false when the container has to be restarted for it. */
export function advanceResize(record: ContainerRecord, containerId: string, scope: PodScope, pass: SyncPass): boolean {
  const { actuated, spec } = record;
  const wanted = spec.resources ?? {};
  // A container that ran before this kubelet started is taken to have its allocated resources.
  if (actuated === null) record.actuated = wanted;
  if (actuated === null || isSame(actuated, wanted)) return true;
  if (needsRestart(record, actuated, wanted)) return false;
  const limits = runtimeLimitsOf(wanted);
  if (isSame(limits, runtimeLimitsOf(actuated))) {
    // The runtime does not know the requests of memory, so it needs no call if only they have changed.
    record.actuated = wanted;
    return true;
  }
  if (record.operation !== null) return true;
  if (record.resizeRetryAtMs > pass.nowMs) {
    pass.wakeAt(record.resizeRetryAtMs);
    return true;
  }
  const operation: Operation = { type: 'resize', killAtMs: 0 };
  record.operation = operation;
  pass.call('updateContainerResources', { containerId, ...limits }, (reply, later) => {
    if (record.operation !== operation) return;
    record.operation = null;
    record.resizeFailure = reply.type === 'failed' ? reply : null;
    if (reply.type === 'done') record.actuated = wanted;
    else {
      record.resizeRetryAtMs = later.nowMs + scope.facts.limits.runtimeRetryMs;
      later.wakeAt(record.resizeRetryAtMs);
    }
  });
  return true;
}

function runtimeLimitsOf(resources: ResourceRequirements): RuntimeLimits {
  return { ...limitsOf(resources), cpuRequestMillis: cpuRequestOf(resources) };
}

function needsRestart(
  { spec }: ContainerRecord,
  actuated: ResourceRequirements,
  wanted: ResourceRequirements,
): boolean {
  return (spec.resizePolicy ?? []).some(
    ({ resourceName, restartPolicy }) =>
      restartPolicy === 'RestartContainer' &&
      (actuated.requests?.[resourceName] !== wanted.requests?.[resourceName] ||
        actuated.limits?.[resourceName] !== wanted.limits?.[resourceName]),
  );
}

function isSame(left: object, right: object): boolean {
  return equalJson(left, right);
}
