/** Runs cases side by side, unless they could disturb each other. That hides waits, and saves switches of processes. */
import type { Case } from './request.ts';

const lanes = 8;

/** The objects of these resources change the responses about others, or depend on other objects. */
const influential =
  /\/(\w+webhookconfigurations|\w+admissionpolic\w+|resourcequotas|limitranges|(ingress|priority|runtime|storage)classes|servicecidrs|ipaddresses|apiservices|flowschemas|prioritylevelconfigurations|\w+reviews|serviceaccounts)$/;

/** Returns the name that a case needs for itself, or null if it needs the whole server. */
function claimOf([first]: Case): string | null {
  if (first?.method !== 'POST' || influential.test(first.path)) return null;
  // The deletion of a Service also deletes its Endpoints, and a budget decides about the eviction of a pod.
  const resource = first.path
    .replace(/.*\//, '')
    .replace(/^endpoints$/, 'services')
    .replace(/^poddisruptionbudgets$/, 'pods');
  return first.body.kind === 'CustomResourceDefinition' ? first.body.metadata.name : resource;
}

/** Calls `run` for all cases, and returns the results in their order. */
export async function sideBySide<T>(cases: readonly Case[], run: (requests: Case) => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  const queues = new Map<string | null, number[]>();
  for (const [index, requests] of cases.entries()) {
    const claim = claimOf(requests);
    queues.set(claim, [...(queues.get(claim) ?? []), index]);
  }
  const runAll = async (queue: readonly number[]): Promise<void> => {
    for (const index of queue) results[index] = await run(cases[index] as Case);
  };
  await runAll(queues.get(null) ?? []);
  queues.delete(null);
  const length = (queue: readonly number[]): number => queue.flatMap((index) => cases[index] as Case).length;
  const longestFirst = [...queues.values()].sort((left, right) => length(right) - length(left)).values();
  const lane = async (): Promise<void> => {
    for (const queue of longestFirst) await runAll(queue);
  };
  await Promise.all(Array.from({ length: lanes }, lane));
  return results;
}
