/** What all clients of a simulated store share. They judge nothing: the laboratory's model sees all their messages. */

import type { Random } from '../../../src/base/random.ts';
import type { StoreProtocol } from '../../../src/kubernetes/protocol/store.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import { ask, type Flow } from '../../../src/runtime/actor/flow.ts';
import { FlowRunner } from '../../../src/runtime/actor/flow-runner.ts';
import type { Input } from '../../../src/runtime/actor/input.ts';
import { actorAt } from '../../../src/runtime/actor/protocol.ts';
import { defineRole, type Role } from '../../../src/runtime/actor/role.ts';
import type { StoreReply, StoreRequest } from '../../../src/store/replica/store-request.ts';
import { Tally } from '../tally.ts';
import type { Swarm } from './swarm.ts';

/** What the parts of a run have observed. */
export class Evidence {
  readonly marks = new Tally();
  readonly counts = new Tally();
  readonly violations: string[] = [];
  /** The revision up to which each watcher has all changes. */
  readonly watched = new Map<string, number>();
  /** The highest revision that any client was told. */
  knownRevision = 1;
}

export interface ClientContext {
  readonly name: string;
  readonly random: Random;
  readonly swarm: Swarm;
  readonly evidence: Evidence;
  /** Paths of all replicas. */
  readonly replicas: readonly string[];
  /** The workload is over: begin nothing new. */
  readonly isOver: () => boolean;
}

/** Asks one replica once, by default any. Returns null if no reply has come. */
export function* request(context: ClientContext, body: StoreRequest, to?: string): Flow<StoreReply | null> {
  const { random, evidence, replicas } = context;
  const replica = actorAt<StoreProtocol>(to ?? random.pick(replicas));
  const outcome = yield* ask(replica, 'request', { ...body }, random.pick([100, 400, 1_000]));
  evidence.counts.add('operations');
  if (outcome.type === 'failed') return null;
  const { reply } = outcome;
  evidence.marks.add(`answer ${reply.type === 'failed' ? reply.error.code : reply.type}`);
  if ('revision' in reply) evidence.knownRevision = Math.max(evidence.knownRevision, reply.revision);
  return reply;
}

/** A role whose one actor runs flows side by side until each returns. A flow that throws is a fault of the actor. */
export function flowsRole(flows: () => readonly Flow<void>[]): Role {
  const start = (runner: FlowRunner): readonly Effect[] =>
    flows().flatMap(
      (flow) =>
        runner.start(flow, null, (end) => {
          if (end.type === 'threw') throw end.error;
          return [];
        }).effects,
    );
  return defineRole({
    name: 'client',
    machine: {
      init: () => new FlowRunner(),
      step: (state: unknown, input: Input): readonly Effect[] => {
        const runner = state as FlowRunner;
        return input.type === 'started' ? start(runner) : (runner.handle(input) ?? []);
      },
    },
  });
}
