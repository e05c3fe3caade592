/**
 * Collects the CPU and memory usage of nodes and pods. When a client requests metrics, all kubelets are asked. Their
 * responses are reused for a short time, so that many clients cause one round of requests. Nodes that do not respond in
 * time are omitted. See docs/internals/adr/0012-metrics-on-request.md.
 */

import type { MonotonicMs } from '../../../../base/brand.ts';
import { utf8Text } from '../../../../base/bytes.ts';
import { kubeletOf, type UsageSummary, usagePath } from '../../../../kubernetes/protocol/kubelet.ts';
import { askAll, type Flow, waitUntil } from '../../../../runtime/actor/flow.ts';
import { askRequest } from '../../../../runtime/actor/messages.ts';
import { usageFreshMs, usageGatherMs } from '../../objects/limits.ts';
import type { RequestEnvironment } from '../environment.ts';
import { orderTo, otherMachineOf, pageRequest } from '../machines/machine-request.ts';
import type { Measured, PodSample, UsageRound } from './usage-round.ts';

const nodeResource = { group: '', version: 'v1', resource: 'nodes' };

/** Returns responses that are at most `usageFreshMs` old. If a round has already started, waits for its result. */
export function* latestUsage(environment: RequestEnvironment): Flow<UsageRound> {
  const { usage } = environment;
  const fresh = (): UsageRound | null =>
    usage.last !== null && environment.stamp.monotonicMs - usage.last.atMs < usageFreshMs ? usage.last : null;
  yield* waitUntil(() => fresh() !== null || !usage.isGathering, Infinity);
  return fresh() ?? (yield* gather(environment));
}

function* gather(environment: RequestEnvironment): Flow<UsageRound> {
  const { usage } = environment;
  usage.isGathering = true;
  try {
    const all = nodeNames(environment);
    const others = all.filter((name) => otherMachineOf(environment, name) !== null);
    const names = others.length === 0 ? all : all.filter((name) => !others.includes(name));
    const requests = names.map((name) => askRequest(kubeletOf(name), 'summary', null, usageGatherMs));
    const outcomes = yield* askAll(requests);
    const summaries = outcomes.map((outcome) => (outcome.type === 'failed' ? null : outcome.reply));
    const distant = others.length === 0 ? [] : yield* askOthers(environment, others);
    const round = roundOf([...names, ...others], [...summaries, ...distant], environment.stamp.monotonicMs);
    usage.last = round;
    return round;
  } finally {
    // This also runs if the client has disconnected and the flow was cancelled.
    usage.isGathering = false;
  }
}

/** Reads the usage of nodes on other machines, in the same order; null for those that do not respond. */
function* askOthers(environment: RequestEnvironment, names: readonly string[]): Flow<readonly (UsageSummary | null)[]> {
  const orders = names.flatMap((name) => {
    const machine = otherMachineOf(environment, name);
    return machine === null ? [] : orderTo(machine, environment, pageRequest(name, usagePath), usageGatherMs);
  });
  const responses = yield* environment.extensions.client.askAll(orders);
  return responses.map((response) =>
    response.type === 'replied' && response.status === 200
      ? (JSON.parse(utf8Text(response.bytes)) as UsageSummary)
      : null,
  );
}

function nodeNames({ cache, catalog }: RequestEnvironment): readonly string[] {
  return cache.entriesOf(catalog.mustServe(nodeResource).stored).map(({ name }) => name);
}

function roundOf(names: readonly string[], summaries: readonly (UsageSummary | null)[], atMs: MonotonicMs): UsageRound {
  const nodes = new Map<string, Measured>();
  const pods = new Map<string, PodSample>();
  for (const [index, summary] of summaries.entries()) {
    if (summary === null || summary.type === 'unknown') continue;
    nodes.set(names[index] as string, summary);
    for (const usage of summary.pods) pods.set(usage.uid, { usage, summary });
  }
  return { atMs, nodes, pods };
}
