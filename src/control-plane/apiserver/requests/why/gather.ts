/**
 * Collects the evidence for `why` (which explains an object's state) that is not in this API server's cache: the write
 * histories of all API servers, and the current leaders of the controllers and the scheduler.
 */
import { utf8Text } from '../../../../base/bytes.ts';
import type { RecallRequest, RememberedWrite } from '../../../../kubernetes/protocol/apiserver.ts';
import { askAll, type Flow } from '../../../../runtime/actor/flow.ts';
import { askRequest } from '../../../../runtime/actor/messages.ts';
import type { Leadership } from '../../../why/evidence.ts';
import { recallRoundsMax, recallTimeoutMs } from '../../objects/limits.ts';
import { readKey } from '../../objects/storage/store-client.ts';
import type { RequestEnvironment } from '../environment.ts';

export interface Memories {
  /** In the order of their revisions. */
  readonly writes: readonly RememberedWrite[];
  /** The paths of API servers that did not respond. */
  readonly silent: readonly string[];
}

/**
 * Returns the writes of these objects, and those that led to them. Each round asks for the causes of the writes that
 * the one before has found.
 */
export function* gatherWrites(environment: RequestEnvironment, asked: RecallRequest): Flow<Memories> {
  const found = new Map<string, RememberedWrite>();
  const known = new Set<number>(asked.revisions);
  const silent = new Set<string>();
  let request = asked;
  for (let round = 0; round < recallRoundsMax; round += 1) {
    const causes = new Set<number>();
    for (const writes of yield* recallEverywhere(environment, request, silent)) {
      for (const write of writes) {
        found.set(`${write.revision} ${write.action} ${write.resource} ${write.name} ${write.wallMs}`, write);
        for (const revision of write.because.revisions) if (!known.has(revision)) causes.add(revision);
      }
    }
    if (causes.size === 0) break;
    for (const revision of causes) known.add(revision);
    request = { revisions: [...causes], objects: [] };
  }
  const writes = [...found.values()].sort((left, right) => left.revision - right.revision);
  return { writes, silent: [...silent] };
}

function* recallEverywhere(
  environment: RequestEnvironment,
  request: RecallRequest,
  silent: Set<string>,
): Flow<readonly (readonly RememberedWrite[])[]> {
  const own = environment.memory.recall(request);
  const peers = environment.peers.filter((peer) => !silent.has(peer));
  if (peers.length === 0) return [own];
  const outcomes = yield* askAll(peers.map((peer) => askRequest(peer, 'recall', request, recallTimeoutMs)));
  const replies = [own];
  for (const [index, outcome] of outcomes.entries()) {
    if (outcome.type === 'reply') replies.push(outcome.reply);
    else silent.add(peers[index] as string);
  }
  return replies;
}

/** Returns the master that has won an election. `key` is null if the cluster has no such election. */
export function* readLeader(environment: RequestEnvironment, key: string | null | undefined): Flow<Leadership> {
  if (key === undefined) return { type: 'unknown' };
  if (key === null) return { type: 'disabled' };
  const holder = yield* readKey(environment, key);
  return holder === null ? { type: 'nobody' } : { type: 'leads', master: utf8Text(holder.value) };
}
