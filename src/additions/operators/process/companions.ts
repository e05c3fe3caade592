/**
 * Checks the backends of an operator test, which are the workloads that API servers call, such as a webhook server. It
 * waits for those that run as a companion (a local program beside the operator), and reports a call to one that has no
 * program.
 */

import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import type { ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import { Deadline } from '../../../waiting/deadline.ts';
import { waitUntil } from '../../../waiting/wait-until.ts';
import { type Backend, hasNeeded, unservedLines } from '../core/backends.ts';
import { conditionsOf } from '../core/compared-fields.ts';
import type { Replica } from './replica.ts';
import { type RunContext, throwIfEnded } from './run-context.ts';

const recheckMs = 100;

/** Resolves with the backends of the companions that API servers still cannot call after the time. */
export async function waitForBackends(
  context: RunContext,
  companions: readonly Replica[],
  timeoutMs: number,
): Promise<readonly Backend[]> {
  const { setup, clock, history } = context;
  const isUp = async ({ workloads, targetPort, apiService }: Backend): Promise<boolean> => {
    const server = companions.find(({ member }) => workloads.some((each) => each === member.workload));
    if (server === undefined) return true;
    const registered = history.latest('apiservices', apiService ?? '')?.object;
    const isAvailable = !registered || conditionsOf(registered).some(({ status }) => status === 'True');
    return isAvailable && (await server.pod.isListening(targetPort));
  };
  let down = setup.installation.backends;
  const areUp = async (): Promise<boolean> => {
    throwIfEnded(context);
    const states = await Promise.all(down.map(isUp));
    down = down.filter((_, index) => !states[index]);
    return down.length === 0;
  };
  await waitUntil(new Deadline(clock, timeoutMs), areUp, () => recheckMs);
  return down;
}

/** Ends a run without faults if a request has failed because it needs a workload without a program. */
export function requireBackend(context: RunContext, asked: ResourceRequest | null, status: number, text: string): void {
  const { installation, reference } = context.setup;
  if (reference !== null || asked === null) return;
  const [problem] = unservedLines(installation.unserved.filter((each) => hasNeeded(each, asked.group, status, text)));
  if (problem !== undefined) context.error ??= new ClusterOptionsError(problem);
}
