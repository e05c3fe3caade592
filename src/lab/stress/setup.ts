/** Runs the `setup` of a test. If it fails, its error gets the state and the logs of the pods. */
import { diagnosePods } from '../../cluster/api/diagnose.ts';
import { WaitTimeoutError } from '../../cluster/api/wait-timeout-error.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { withoutOwnFrames } from '../../platform/system/stack-frames.ts';
import { asError } from '../common/attempt.ts';
import { networkOutcome } from '../common/network-errors.ts';
import { causesOf } from '../user-code/user-lines.ts';
import type { StressOptions } from './options.ts';

/** Rejects with the error of `setup`. It is not under test, so its simulated processes need no time to start. */
export async function runSetup(cluster: Cluster, options: StressOptions): Promise<void> {
  const { setInstantStarts } = cluster.inspection;
  setInstantStarts(true);
  try {
    await options.setup?.(cluster);
  } catch (thrown) {
    const error = asError(thrown);
    await addCauses(error, cluster);
    throw error;
  }
  setInstantStarts(false);
}

/** Changes the error itself, because the caller of a test may expect its class. */
async function addCauses(error: Error, cluster: Cluster): Promise<void> {
  const { observer, clock, options } = cluster.inspection;
  const { message, stack = '' } = error;
  // A pod without a readiness probe looks healthy, although it does not respond.
  const isAboutPods = error instanceof WaitTimeoutError || networkOutcome(error) !== undefined;
  const pods = options.kubernetes ? await diagnosePods(observer.api, clock, isAboutPods) : [];
  const causes = causesOf(error)
    .slice(1)
    .map((cause) => `caused by ${cause.name}: ${cause.message}`);
  const isKnown = pods.slice(1).every((line) => message.includes(line)) && message.includes('\n');
  const added = [
    ...causes.filter((line) => !message.includes(line.slice(line.indexOf(': ')))),
    ...(isKnown ? [] : pods),
  ];
  const whole = withoutOwnFrames([message, ...added].join('\n'));
  // Some errors, such as a DOMException, have only a getter for their message.
  Reflect.defineProperty(error, 'message', { value: whole, configurable: true, writable: true });
  Reflect.set(
    error,
    'stack',
    withoutOwnFrames(stack.replace(message, () => `${whole}\nThe setup of the test has failed.`)),
  );
}
