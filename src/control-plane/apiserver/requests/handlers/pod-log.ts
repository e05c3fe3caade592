/** pods/log: reads logs from the kubelet of the pod's node. Models kubernetes pkg/registry/core/pod LogLocation. */

import { badRequest } from '../../../../kubernetes/api/status-errors.ts';
import { valueOf } from '../../../../kubernetes/http/query.ts';
import type { Pod } from '../../../../kubernetes/kinds/pod/types.ts';
import { type KubeletLogsRequest, kubeletOf } from '../../../../kubernetes/protocol/kubelet.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import type { Call } from '../../objects/calls/call.ts';
import type { HandlerResult } from '../../objects/calls/handler-result.ts';
import type { RequestEnvironment } from '../environment.ts';
import { readEntry } from './get.ts';
import { containerOf } from './pod-container.ts';
import { podLogOptions } from './pod-log-options.ts';

export function* handlePodLog(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const options = podLogOptions(call.request, call.request.name);
  const entry = yield* readEntry(environment, call);
  const pod = entry.object as Pod;
  const container = containerOf(pod, valueOf(call.request, 'container'));
  const nodeName = pod.spec.nodeName ?? '';
  if (nodeName === '') throw badRequest(`pod ${entry.name} does not have a host assigned`);
  const request: KubeletLogsRequest = {
    namespace: entry.namespace,
    pod: entry.name,
    uid: pod.metadata.uid ?? '',
    container,
    ...options,
  };
  return { type: 'relay', to: kubeletOf(nodeName), request, contentType: 'text/plain' };
}
