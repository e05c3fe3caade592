/**
 * Runs the `setup` of a stress test. If it fails, the error is extended with the state and logs of the pods, and with
 * whatever keeps them from starting.
 */
import { isRefusedManifest, missingNamespaceOf } from '../../cluster/api/apply-manifest.ts';
import { diagnosePods } from '../../cluster/api/diagnose.ts';
import { WaitTimeoutError } from '../../cluster/api/wait-timeout-error.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { withoutOwnFrames } from '../../platform/system/stack-frames.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import { asError, attempt } from '../common/attempt.ts';
import { networkOutcome } from '../common/network-errors.ts';
import { causesOf } from '../user-code/user-lines.ts';
import { type Obstacle, obstaclesText, type PodSurvey } from './core/obstacles.ts';
import { surveyPods } from './obstacles.ts';
import type { StressOptions } from './options.ts';

/** The time for the second run of a `setup` that has failed. */
const dryRunMs = 10_000;

/**
 * Resolves with the obstacles that keep pods from starting, and rejects with the error of `setup`. `setup` is not under
 * test, so simulated processes start without delay while it runs. `onFailure` comes as soon as it has failed.
 */
export async function runSetup(cluster: Cluster, options: StressOptions, onFailure: () => void): Promise<PodSurvey> {
  const { setInstantStarts } = cluster.inspection;
  setInstantStarts(true);
  try {
    await options.setup?.(cluster);
  } catch (thrown) {
    const error = asError(thrown);
    onFailure();
    await addCauses(error, cluster, options);
    throw error;
  }
  const survey = await surveyPods(cluster);
  setInstantStarts(false);
  return survey;
}

/**
 * A failed `setup` has not applied its later manifests, so it runs again without waits to reveal their obstacles too.
 */
async function obstaclesAfter(error: Error, cluster: Cluster, options: StressOptions): Promise<readonly string[]> {
  const first = await surveyPods(cluster);
  const runsAgain = isRefusedManifest(error) || (first.obstacles.length > 0 && error instanceof WaitTimeoutError);
  const namespaces = new Set<string>();
  if (runsAgain) {
    const dryRun = attempt(async () => options.setup?.(withoutWaits(cluster, namespaces)));
    await withinTime<unknown>(cluster.inspection.clock, dryRun, dryRunMs, null);
  }
  const { obstacles: ofPods, differences } = runsAgain ? await surveyPods(cluster) : first;
  const obstacles = [...Array.from(namespaces, missingNamespace), ...ofPods];
  return [
    ...(obstacles.length === 0 ? [] : [obstaclesText(obstacles)]),
    ...differences.map(({ reason }) => `warning: ${reason}`),
  ];
}

function missingNamespace(name: string): Obstacle {
  const text = `the Namespace "${name}" does not exist: apply one in setup, before its objects`;
  return { where: `namespace/${name}`, text, isFinal: true };
}

/** Its `apply` drops unknown fields. It also creates the namespaces that are missing, and adds them to `namespaces`. */
function withoutWaits(cluster: Cluster, namespaces: Set<string>): Cluster {
  const waitFor = (reference: string, _: unknown, options?: object): Promise<unknown> =>
    cluster.waitFor(reference, () => true, { ...options, timeoutMs: 100 }).catch(() => ({}));
  const apply: Cluster['apply'] = (manifest, options) =>
    cluster.apply(manifest, { ...options, validate: 'ignore' }).catch(async (error: unknown) => {
      const name = missingNamespaceOf(error);
      if (name === null || namespaces.has(name)) return [];
      namespaces.add(name);
      await apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
      return apply(manifest, options);
    });
  return withMembers(cluster, { waitFor, apply, api: withMembers(cluster.api, { apply }) });
}

function withMembers<Real extends object>(object: Real, members: object): Real {
  return new Proxy(object, {
    get(real, name) {
      const value: unknown = Reflect.get(Object.hasOwn(members, name) ? members : real, name);
      return typeof value === 'function' && name !== 'constructor' ? value.bind(real) : value;
    },
  });
}

/** Changes the error itself, because the caller of a test may expect its class. */
async function addCauses(error: Error, cluster: Cluster, test: StressOptions): Promise<void> {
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
    ...(await obstaclesAfter(error, cluster, test)),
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
