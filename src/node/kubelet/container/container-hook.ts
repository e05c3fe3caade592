/** Runs a lifecycle hook of a container. Models kubernetes pkg/kubelet/lifecycle/handlers.go. */
import { utf8Text } from '../../../base/bytes.ts';
import { probeActionOf } from '../../../kubernetes/client/probe-action.ts';
import type { Container, Handler } from '../../../kubernetes/kinds/pod/types.ts';
import { addressOf, type PodScope } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';

/** Calls `done` when the hook has run: with null, or with an error message. */
export function runHook(
  hook: Handler,
  container: Container,
  containerId: string,
  scope: PodScope,
  pass: SyncPass,
  timeoutMs: number,
  done: (error: string | null, pass: SyncPass) => void,
): void {
  if (hook.exec !== undefined || hook.sleep !== undefined) {
    const command = hook.exec?.command ?? ['sleep', String(hook.sleep?.seconds ?? 0)];
    const request = { containerId, command, timeoutMs, ...(hook.sleep && { sleepMs: hook.sleep.seconds * 1_000 }) };
    pass.call(
      'execSync',
      request,
      (reply, later) => {
        if (reply.type === 'done' && reply.exitCode === 0) done(null, later);
        else if (reply.type === 'done') {
          const output = utf8Text(reply.stderr);
          done(`Exec lifecycle hook (${command.join(' ')}) failed: exit code ${reply.exitCode}: ${output}`, later);
        } else done(reply.type === 'failed' ? reply.message : 'the runtime did not respond', later);
      },
      timeoutMs + 1_000,
    );
    return;
  }
  const action =
    hook.httpGet === undefined ? null : probeActionOf({ httpGet: hook.httpGet }, container, addressOf(scope));
  if (action?.type !== 'http') {
    // The API takes hooks with tcpSocket, but no kubelet runs them.
    done('Cannot run handler: invalid handler', pass);
    return;
  }
  pass.call(
    'probe',
    { containerId, action: { ...action, isHook: true }, timeoutMs },
    (reply, later) => {
      if (reply.type === 'done') done(reply.isSuccessful ? null : reply.message, later);
      else done(reply.type === 'failed' ? reply.message : 'the runtime did not respond', later);
    },
    timeoutMs + 1_000,
  );
}
