/**
 * Decides which status conditions report a problem, for `why`, which explains the state of an object. The API
 * conventions leave open whether True is good (Ready) or bad (DiskPressure), so this polarity is guessed from the name
 * of the condition's type. A condition with an unknown polarity is never given as a cause.
 */
import { type Condition, findCondition } from '../../kubernetes/kinds/condition.ts';

/** `positive`: True is the healthy status. `negative`: False is. */
type Polarity = 'positive' | 'negative' | 'unknown';

const negativeEndings =
  /(Pressure|Failures?|Failed|Failing|Errors?|Problem|Deadlock|Unavailable|Unhealthy|Unready|Remaining|Degraded|Stalled|Dangling|Conflict|Conflicted|Exceeded)$/;
/** Types of Kubernetes and of node-problem-detector that have no such ending. */
const negativeTypes =
  /^(FailureTarget|DisruptionTarget|NonStructuralSchema|ReadonlyFilesystem|Corrupt[A-Z].*|Frequent[A-Z].*)$/;
const positiveEndings =
  /(Ready|Available|Healthy|Reachable|Valid|Conformant|Established|Accepted|Admitted|Programmed|Resolved|ResolvedRefs|Synced|Reconciled|Initialized|Scheduled|Created|Provisioned|Installed|Deployed|Configured|Connected|Bound|Succeeded|^ScalingActive)$/;
/** News about a newer version, as in UpdateAvailable, which is fine with either status. */
const announcement = /(Update|Upgrade|Version)s?Available$/;
/** The negation in a type such as NotReady or NoDiskPressure. */
const negation = /Not?[A-Z]/;

function polarityOf(type: string, kind: string): Polarity {
  // Many operators report Progressing=False when they have nothing to do.
  if (type === 'Progressing') return kind === 'Deployment' ? 'positive' : 'unknown';
  if (announcement.test(type)) return 'unknown';
  const isNegated = negation.test(type);
  if (negativeEndings.test(type) || negativeTypes.test(type)) return isNegated ? 'positive' : 'negative';
  if (positiveEndings.test(type)) return isNegated ? 'negative' : 'positive';
  return 'unknown';
}

/** Returns the conditions that assert a problem, such as DiskPressure=True. */
export function raisedConditions(kind: string, conditions: readonly Condition[]): readonly Condition[] {
  // The other conditions of a node that has stopped reporting are stale.
  if (kind === 'Node' && findCondition(conditions, 'Ready')?.status === 'Unknown') return [];
  return conditions.filter(({ type, status }) => status === 'True' && polarityOf(type, kind) === 'negative');
}

/** Returns a condition that should be True and says why it is not. Ready comes first, because it sums up the others. */
export function unmetCondition(kind: string, conditions: readonly Condition[]): Condition | undefined {
  const unmet = conditions.filter(
    ({ type, status, message = '' }) => status !== 'True' && message !== '' && polarityOf(type, kind) === 'positive',
  );
  return findCondition(unmet, 'Ready') ?? unmet[0];
}
