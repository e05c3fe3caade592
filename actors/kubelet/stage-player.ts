/**
 * Runs the pods of a node that follow stages instead of running containers. As in kwok, a stage is a rule that changes
 * a matching pod after a delay. The pure StagedPods decides which stages are due, and flows perform them.
 */
import { defer, EMPTY, merge, mergeMap, type Observable, tap } from 'rxjs';
import { must } from '../../src/base/assert.ts';
import type { KubeletArgs } from '../../src/cluster/actor-args/kubelet.ts';
import type { ApiServerClient } from '../../src/kubernetes/client/api-client.ts';
import { Alarm } from '../../src/kubernetes/informers/alarm.ts';
import type { Change } from '../../src/kubernetes/informers/informer.ts';
import { eachOf } from '../../src/kubernetes/informers/operators.ts';
import type { Pod } from '../../src/kubernetes/kinds/pod/types.ts';
import type { PodEvent } from '../../src/node/kubelet/context/sync-pass.ts';
import type { KubeletLimits } from '../../src/node/kubelet/limits.ts';
import type { AddressPool } from '../../src/node/kubelet/node/address-pool.ts';
import { type PlayContext, playStage } from '../../src/node/kubelet/stages/play-stage.ts';
import { readStage } from '../../src/node/kubelet/stages/read-stage.ts';
import { podStagesOf } from '../../src/node/kubelet/stages/read-stages.ts';
import type { Stage } from '../../src/node/kubelet/stages/stage.ts';
import { StagedPods, type StagePlay } from '../../src/node/kubelet/stages/staged-pods.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Memo } from '../../src/runtime/actor/memo.ts';
import type { PodEvents } from './pod-events.ts';

export interface StagePlayerParts {
  readonly api: ApiServerClient;
  readonly limits: KubeletLimits;
  readonly events: PodEvents;
  readonly addresses: () => AddressPool | null;
}

export class StagePlayer {
  readonly pods: StagedPods;
  readonly #parts: StagePlayerParts;
  readonly #context: StreamContext;

  constructor(parts: StagePlayerParts, context: StreamContext<KubeletArgs>) {
    const { args, memo, random, wallMs } = context;
    const { node, stages = { manifests: [], isDefault: false } } = args;
    this.#parts = parts;
    this.#context = context;
    const options = {
      stages: podStagesOf(stages.manifests.map((manifest) => stageOf(manifest, memo))),
      isDefault: stages.isDefault,
      nodeName: node.name,
      nodeIp: node.address,
      startedMs: wallMs,
      addresses: parts.addresses,
    };
    this.pods = new StagedPods(options, random.fork('stages'));
  }

  learn(change: Change<Pod>): void {
    if (change.type === 'deleted') this.pods.podDeleted(change.object);
    else this.pods.podSet(change.object, this.#context.now());
  }

  /** Performs each stage when it is due. */
  get plays$(): Observable<unknown> {
    if (!this.pods.hasStages) return EMPTY;
    const { now, scheduler, turnEnds$ } = this.#context;
    const alarm = new Alarm(scheduler);
    const delaysEnd$ = alarm.rings$.pipe(tap(() => this.pods.wake(now())));
    const played$ = turnEnds$.pipe(
      tap(() => this.pods.addressesChanged()),
      eachOf(() => this.#duePlays()),
      mergeMap((play) => this.#play$(play)),
    );
    return merge(delaysEnd$, played$, turnEnds$.pipe(tap(() => alarm.set(this.pods.nextAtMs()))));
  }

  /**
   * Returns the due stages. A stage that only records something finishes immediately, and the next stage of the pod may
   * be due. So this checks again until there are none.
   */
  *#duePlays(): Generator<StagePlay> {
    for (let plays = this.pods.takePlays(); plays.length > 0; plays = this.pods.takePlays()) yield* plays;
  }

  #play$(play: StagePlay): Observable<unknown> {
    const { api, limits, events } = this.#parts;
    const { run$, now } = this.#context;
    const playContext: PlayContext = {
      api,
      retryMs: limits.apiRetryMs,
      wallMs: () => now().wallMs,
      templateDataOf: (nowMs) => this.pods.templateDataOf(play, nowMs),
      recordEvent: (pod: Pod, type: PodEvent['type'], reason: string, message: string) =>
        events.record(pod, { type, reason, message, fieldPath: '' }),
    };
    return defer(() => run$(() => playStage(play, playContext))).pipe(
      tap((result) => this.pods.played(play, result, now())),
    );
  }
}

/**
 * Returns a parsed stage. Stages are large and the same for all nodes, so each thread parses them once. See
 * docs/internals/adr/0015-stages.md.
 */
function stageOf(manifest: unknown, memo: Memo): Stage {
  return memo.get(`Stage ${JSON.stringify(manifest)}`, () => {
    const read = readStage(manifest);
    return must(read.type === 'read' ? read.stage : undefined, 'stages were checked before the start');
  });
}
