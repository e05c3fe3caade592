/**
 * pods/exec, pods/attach and pods/portforward: checks the request before the connection is upgraded. Then the kubelet
 * serves the session. Models kubernetes pkg/registry/core/pod/rest/subresources.go and strategy.go streamLocation.
 */

import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import type { Query } from '../../../../kubernetes/api/request.ts';
import { badRequest } from '../../../../kubernetes/api/status-errors.ts';
import { flagOf, valueOf, valuesOf } from '../../../../kubernetes/http/query.ts';
import type { Pod } from '../../../../kubernetes/kinds/pod/types.ts';
import { kubeletOf } from '../../../../kubernetes/protocol/kubelet.ts';
import type { ContainerStreams, SessionTarget } from '../../../../kubernetes/protocol/session.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { authorizeRequest } from '../../access/authorization.ts';
import { admitConnection } from '../../admission/dynamic-admission.ts';
import type { Call } from '../../objects/calls/call.ts';
import type { HandlerResult } from '../../objects/calls/handler-result.ts';
import type { RequestEnvironment } from '../environment.ts';
import { readEntry } from '../handlers/get.ts';
import { containerOf } from '../handlers/pod-container.ts';

export function* handlePodExec(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  return yield* open(environment, call, 'PodExecOptions', (pod) => {
    const command = valuesOf(call.request, 'command');
    return { type: 'exec', command, ...streamsOf(pod, call.request) };
  });
}

export function* handlePodAttach(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  return yield* open(environment, call, 'PodAttachOptions', (pod) => ({
    type: 'attach',
    ...streamsOf(pod, call.request),
  }));
}

export function* handlePodPortForward(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  return yield* open(environment, call, 'PodPortForwardOptions', () => ({ type: 'reach' }));
}

function* open(
  environment: RequestEnvironment,
  call: Call,
  kind: string,
  targetOf: (pod: Pod) => SessionTarget,
): Flow<HandlerResult> {
  // A WebSocket starts with a GET. The permission to get must not be enough to run commands, so the user also needs the
  // permission to create.
  if (call.request.verb === 'get') yield* authorizeRequest(environment, call.user, { ...call.request, verb: 'create' });
  const entry = yield* readEntry(environment, call);
  const pod = entry.object as Pod;
  const target = targetOf(pod);
  yield* admitConnection(environment, call, kind, connectionOptions(target));
  const nodeName = pod.spec.nodeName ?? '';
  if (nodeName === '') throw badRequest(`pod ${entry.name} does not have a host assigned`);
  const { namespace, name } = entry;
  const session = { namespace, pod: name, uid: pod.metadata.uid ?? '', target };
  return { type: 'session', to: kubeletOf(nodeName), session };
}

/** Returns the options of a session under their Kubernetes names. */
function connectionOptions(target: SessionTarget): JsonObject {
  if (target.type !== 'exec' && target.type !== 'attach') return {};
  const { stdin, stdout, stderr, tty, container } = target;
  const flags = Object.entries({ stdin, stdout, stderr, tty }).filter(([, isSet]) => isSet);
  return {
    ...Object.fromEntries(flags),
    container,
    ...(target.type === 'exec' ? { command: [...target.command] } : {}),
  };
}

/** Returns the streams of a session. A terminal has only one output stream. Throws StatusError BadRequest. */
function streamsOf(pod: Pod, query: Query): ContainerStreams {
  const container = containerOf(pod, valueOf(query, 'container'));
  const tty = flagOf(query, 'tty');
  const stdin = flagOf(query, 'stdin');
  const stdout = flagOf(query, 'stdout');
  const stderr = flagOf(query, 'stderr') && !tty;
  if (!stdin && !stdout && !stderr) throw badRequest('you must specify at least 1 of stdin, stdout, stderr');
  return { container, stdin, stdout, stderr, tty };
}
