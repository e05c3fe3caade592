/**
 * Finds what keeps a pod from being ready, for `why`, which explains the state of an object. It looks at the pod's
 * status, its Events, its node and its claims. It also finds why a Service has no ready pod.
 */
import type { Condition } from '../../kubernetes/kinds/condition.ts';
import { findCondition } from '../../kubernetes/kinds/condition.ts';
import { statusesOf } from '../../kubernetes/kinds/pod/references.ts';
import type { ContainerStatus, Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { Evidence, KnownObject, ObjectEvent } from './evidence.ts';
import { duration, sentence, trimmed, withoutAsides } from './wording.ts';

/** What is wrong, and the object at which the search continues; null if this is the cause. */
export interface PodProblem {
  readonly text: string;
  readonly next: KnownObject | null;
}

/** Reasons that only say that a container is about to start. */
const startingReasons: ReadonlySet<string> = new Set(['ContainerCreating', 'PodInitializing', '']);
const hungLimitMs = 1_000;
const namesMax = 3;
const noScheduler = 'the scheduler has no leader: no master runs it, so the pod gets no node';

export function podProblem(evidence: Evidence, known: KnownObject): PodProblem | null {
  const pod = known.object as unknown as Pod;
  const { phase = 'Pending', conditions, reason = '', message = '' } = pod.status ?? {};
  if (phase === 'Succeeded') return null;
  if (phase === 'Failed' && reason !== '') return end(join(reason, message));
  const disruption = findCondition(conditions, 'DisruptionTarget');
  if (disruption?.status === 'True') return end(join(disruption.reason ?? '', disruption.message));
  if ((pod.spec.nodeName ?? '') === '') return unscheduled(evidence, known, findCondition(conditions, 'PodScheduled'));
  const node = evidence.find('', 'Node', '', pod.spec.nodeName ?? '');
  if (node === undefined) return end(`its node ${pod.spec.nodeName} does not exist any more`);
  const isNodeReady = findCondition(conditionsOf(node), 'Ready')?.status === 'True';
  if (!isNodeReady && phase !== 'Failed') return { text: 'its node is not ready', next: node };
  return containerProblem(evidence, known, pod);
}

function unscheduled(evidence: Evidence, known: KnownObject, scheduled: Condition | undefined): PodProblem {
  const pod = known.object as unknown as Pod;
  const gates = (pod.spec.schedulingGates ?? []).map(({ name }) => name);
  if (gates.length > 0) return end(`it is blocked by its scheduling gates: ${gates.join(', ')}`);
  if (evidence.scheduler.type === 'disabled') return end('this cluster was started without a scheduler');
  if (evidence.scheduler.type === 'nobody') return end(noScheduler);
  if (scheduled?.status === 'False') return rejected(evidence, pod, scheduled);
  const waitedMs = evidence.nowMs - (evidence.timeOf(known.createRevision) ?? evidence.nowMs);
  const scheduler = pod.spec.schedulerName ?? 'default-scheduler';
  if (scheduler !== 'default-scheduler') return end(`it waits for a scheduler with the name ${scheduler}`);
  const where = evidence.scheduler.type === 'leads' ? ` of ${evidence.scheduler.master}` : '';
  const isLate = waitedMs > hungLimitMs;
  return end(isLate ? `the scheduler${where} has not reacted for ${duration(waitedMs)}` : 'it is being scheduled');
}

/**
 * Returns the scheduler's reason for rejecting a pod. Its message only counts nodes, so the names of cordoned nodes and
 * an unbound claim are added.
 */
function rejected(evidence: Evidence, pod: Pod, { reason = '', message = '' }: Condition): PodProblem {
  const said = trimmed(join(reason === 'Unschedulable' ? 'no node' : reason, withoutAsides(message)));
  const cordoned = message.includes('unschedulable') ? evidence.list('', 'nodes', '').filter(isCordoned) : [];
  const names = cordoned.slice(0, namesMax).map(({ name }) => name);
  const text = names.length === 0 ? said : `${said} (cordoned: ${names.join(', ')})`;
  const claim = unboundClaim(evidence, pod);
  if (claim === null) return end(text);
  return typeof claim === 'string' ? end(`${text}; ${claim}`) : { text, next: claim };
}

function isCordoned({ object }: KnownObject): boolean {
  return (object['spec'] as { readonly unschedulable?: boolean } | undefined)?.unschedulable === true;
}

/** Returns a claim of the pod that has no volume, or a string if the claim does not exist. */
function unboundClaim(evidence: Evidence, pod: Pod): KnownObject | string | null {
  const { namespace = '', name = '' } = pod.metadata;
  for (const volume of pod.spec.volumes ?? []) {
    const claimName =
      volume.persistentVolumeClaim?.claimName ?? (volume.ephemeral === undefined ? '' : `${name}-${volume.name}`);
    if (claimName === '') continue;
    const claim = evidence.find('', 'PersistentVolumeClaim', namespace, claimName);
    if (claim === undefined) return `persistentvolumeclaim/${claimName} does not exist`;
    if ((claim.object['status'] as { readonly phase?: string } | undefined)?.phase !== 'Bound') return claim;
  }
  return null;
}

function containerProblem(evidence: Evidence, known: KnownObject, pod: Pod): PodProblem | null {
  const { status = {} } = pod;
  const events = evidence.eventsAbout(known);
  const all = statusesOf(pod);
  for (const container of all) {
    const waiting = container.state?.waiting;
    const waitingReason = waiting?.reason ?? '';
    const ended = endOf(container);
    if (waiting !== undefined && !startingReasons.has(waitingReason)) {
      const probe = ended === null ? null : killingProbe(events, container.name);
      const why = probe ?? ended;
      return end(join(`container ${container.name}: ${waitingReason}`, why ?? waiting.message));
    }
    if (container.state?.terminated !== undefined && container.state.terminated.exitCode !== 0 && ended !== null) {
      return end(`container ${container.name} ${ended}`);
    }
  }
  const warning = events.findLast(({ type }) => type === 'Warning');
  const isReady = findCondition(status.conditions, 'Ready')?.status === 'True';
  if (isReady) return restartProblem(events, all);
  const probed = events.findLast(({ reason }) => reason === 'Unhealthy');
  const unready = all.find(({ ready, state }) => !ready && state?.running !== undefined);
  if (unready !== undefined && probed !== undefined) return end(`container ${unready.name}: ${probed.message}`);
  if (warning !== undefined) return end(join(warning.reason, warning.message));
  const last = events.at(-1);
  if (last !== undefined) return end(`it is starting: ${sentence(last.message)}`);
  const condition = findCondition(status.conditions, 'Ready');
  return condition === undefined ? null : end(join(condition.reason ?? '', condition.message));
}

/** A pod that is ready again has no problem, but its restarts have a cause. */
function restartProblem(events: readonly ObjectEvent[], containers: readonly ContainerStatus[]): PodProblem | null {
  const restarted = containers.find(({ restartCount }) => restartCount > 0);
  if (restarted === undefined) return null;
  const times = restarted.restartCount === 1 ? 'once' : `${restarted.restartCount} times`;
  const why = killingProbe(events, restarted.name) ?? `it ${endOf(restarted) ?? 'ended'}`;
  return end(`container ${restarted.name} was restarted ${times}: ${why}`);
}

/** Returns the failed probe after which the kubelet killed a container. */
function killingProbe(events: readonly ObjectEvent[], container: string): string | null {
  const killed = events.findLast(
    ({ reason, message }) => reason === 'Killing' && message.includes(container) && message.includes('probe'),
  );
  if (killed === undefined) return null;
  const probe = /(\w+) probe/.exec(killed.message)?.[1]?.toLowerCase() ?? '';
  const failed = events.findLast(
    ({ reason, message }) => reason === 'Unhealthy' && message.toLowerCase().startsWith(probe),
  );
  return failed === undefined ? sentence(killed.message) : failed.message;
}

function endOf({ state, lastState }: ContainerStatus): string | null {
  const ended = state?.terminated ?? lastState?.terminated;
  if (ended === undefined) return null;
  const { exitCode, reason = '', message = '' } = ended;
  return join(`ended with exit code ${exitCode}${reason === '' ? '' : ` (${reason})`}`, message);
}

export function conditionsOf({ object }: KnownObject): readonly Condition[] {
  const { conditions } = (object['status'] ?? {}) as { readonly conditions?: unknown };
  return Array.isArray(conditions) ? (conditions as readonly Condition[]) : [];
}

/** Joins a reason and a message with a colon; either can be empty. */
export function join(reason: string, message = ''): string {
  return [reason, message].filter((part) => part !== '').join(': ');
}

function end(text: string): PodProblem {
  return { text, next: null };
}

/** Returns the pods that a Service selects, or what is wrong with its selector. */
export function serviceProblem(evidence: Evidence, known: KnownObject): PodProblem | null {
  const { selector } = (known.object['spec'] ?? {}) as { readonly selector?: Readonly<Record<string, string>> };
  if (selector === undefined || Object.keys(selector).length === 0) return null;
  const pods = evidence.list('', 'pods', known.namespace).filter(({ object }) => {
    const labels = object.metadata.labels ?? {};
    return Object.entries(selector).every(([key, value]) => labels[key] === value);
  });
  const shown = Object.entries(selector)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
  if (pods.length === 0) return end(`no pod has the labels ${shown}`);
  const ready = pods.filter((pod) => findCondition(conditionsOf(pod), 'Ready')?.status === 'True');
  const [first] = pods;
  if (ready.length > 0 || first === undefined) return null;
  return { text: `none of its ${pods.length} pods is ready`, next: first };
}
