/** Keeps a container running: starts it, probes it, resizes it, and restarts it when its spec has another image. */
import { advanceProbes } from '../container/container-probes.ts';
import { type ContainerRecord, isRestarted, type RestartPolicy } from '../container/container-record.ts';
import { advanceResize } from '../container/container-resize.ts';
import { advanceStart } from '../container/container-start.ts';
import { stopContainer } from '../container/container-stop.ts';
import { gracePeriodMsOf } from '../container/grace-period.ts';
import type { PodScope } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';

export function keepRunning(record: ContainerRecord, scope: PodScope, pass: SyncPass): void {
  const { instance, spec } = record;
  if (instance?.state !== 'running') {
    const policy: RestartPolicy = scope.pod.spec.restartPolicy ?? 'Always';
    if (instance?.state !== 'exited' || isRestarted(record, policy)) advanceStart(record, scope, pass);
  } else if (record.image !== spec.image) {
    record.isReplaced = true;
    replace(record, scope, pass, `Container ${spec.name} definition changed, will be restarted`);
  } else if (record.isRestarting || !advanceResize(record, instance.id, scope, pass)) {
    record.isRestarting = true;
    replace(record, scope, pass, `Container ${spec.name} resize requires restart`);
  } else advanceProbes(record, instance, scope, pass, false);
}

function replace(record: ContainerRecord, scope: PodScope, pass: SyncPass, message: string): void {
  const { operation } = record;
  // A stop that is under way keeps its deadline. Other operations have none.
  const isStopping = operation?.type === 'stop' || operation?.type === 'preStop';
  const killAtMs = isStopping ? operation.killAtMs : pass.nowMs + gracePeriodMsOf(scope.pod);
  stopContainer(record, scope, pass, killAtMs, message);
}
