/**
 * The built-in stress workload `conformance`. It runs the specs, short scripts that each check one guarantee of a
 * Kubernetes component, in a random order and many at a time. Whereas `apps` looks for races in a few common features,
 * this workload has an exact expectation for each of many features, which must also hold with faults.
 */

import type { Random } from '../../../base/random.ts';
import type { FaultEffect } from '../../../cluster/faults/core/effects.ts';
import { hasDefaultParts } from '../../../cluster/options/default-parts.ts';
import { ClusterOptionsError } from '../../../cluster/options/options-error.ts';
import { registryPrefix } from '../../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import { type KubeObject, nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import { emulatedVersions } from '../../../kubernetes/kinds/features/features.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { type Exemption, overlapping, unknownFaults } from '../../checks/core/exemptions.ts';
import type { KeyChange } from '../../checks/invariants/feed.ts';
import { addTo } from '../../common/core/collections.ts';
import { SpecRun } from '../conformance/spec-run.ts';
import { specs } from '../conformance/specs.ts';
import { maxWaitMs, Workload } from '../workload.ts';

/** So many specs need a node for themselves. */
const spareNodesMax = 3;

export class Conformance extends Workload {
  /** The objects without a namespace, by their keys. */
  readonly #objects = new Map<string, KubeObject>();
  /** The last run of each spec. */
  readonly #last = new Map<string, SpecRun>();
  readonly #runs: SpecRun[] = [];
  /** The times in which each node was not Ready. */
  readonly #outages = new Map<string, (Exemption & { untilMs: number })[]>();
  readonly #mistakes: unknown[] = [];
  #waiting: string[] = [];
  /** The nodes that all specs use, and those that are left for specs that need one for themselves. */
  #sharedNodes: readonly string[] = [];
  #spareNodes: string[] = [];

  override async begin(): Promise<void> {
    const nodes = this.cluster.nodes();
    if (nodes.length === 0 || !hasDefaultParts(this.cluster.inspection.options))
      throw new ClusterOptionsError(
        'conformance needs a node with fake containers, all controllers, the default scheduler and the newest ' +
          'release: leave out the options controllers, scheduler, runtime, stages and emulatedVersion',
      );
    const sharedCount = nodes.length <= 2 ? 1 : Math.max(2, nodes.length - spareNodesMax);
    this.#sharedNodes = nodes.slice(0, sharedCount);
    this.#spareNodes = nodes.slice(sharedCount);
    this.follow(registryPrefix, (change) => this.#take(change));
    await this.catchUp();
  }

  /** Begins the next spec, unless its last run still goes on. The requests of the specs count as operations. */
  async operate(_client: number, random: Random): Promise<{ readonly type: 'done' }> {
    if (this.#waiting.length === 0) this.#waiting = random.shuffle(Object.keys(specs));
    const guarantee = this.#waiting.pop() ?? '';
    const spec = specs[guarantee];
    const former = this.#last.get(guarantee);
    if (spec === undefined || former?.state === 'running') return { type: 'done' };
    const run = new SpecRun(guarantee, random.fork(`${this.#runs.length}`), {
      workload: this,
      objects: this.#objects,
      nodes: random.shuffle(this.#sharedNodes),
      takeSpareNode: () => this.#spareNodes.pop() ?? null,
    });
    this.#runs.push(run);
    this.#last.set(guarantee, run);
    // A failed run keeps its objects.
    const cleared = former?.problem === null ? former.clear() : Promise.resolve();
    cleared.then(() => run.play(spec)).catch((error: unknown) => this.#mistakes.push(error));
    return { type: 'done' };
  }

  /** Makes an invariant for each spec. A spec may take any time as long as some spec gets on. */
  override async judge(): Promise<void> {
    const running = (): readonly SpecRun[] =>
      this.#runs.filter((run) => run.state === 'running' && this.#reasonToSkip(run) === null);
    const stepsDone = (): number => this.#runs.reduce((sum, { steps }) => sum + steps, 0);
    const awaited = (): string | null => running()[0]?.guarantee ?? null;
    const withinMs = maxWaitMs + this.cluster.inspection.options.timing.nodeGraceMs;
    for (let steps = -1; steps < stepsDone(); await this.settle(awaited, withinMs)) steps = stepsDone();
    if (this.#mistakes.length > 0) throw this.#mistakes[0];
    // The general checks name the cause if the whole cluster is stuck.
    const isStuck = awaited() !== null && !(await this.hasConverged());
    const runsOf = Map.groupBy(this.#runs, ({ guarantee }) => guarantee);
    for (const guarantee of Object.keys(specs)) this.#judgeSpec(guarantee, runsOf.get(guarantee) ?? [], isStuck);
  }

  #judgeSpec(guarantee: string, runs: readonly SpecRun[], isStuck: boolean): void {
    const invariant = this.invariant(guarantee);
    invariant.isApplied = false;
    if (runs.length === 0) invariant.skip('the run ended before the spec began');
    for (const run of runs) {
      const { problem } = run;
      const isWaiting = run.state === 'running' && run.expectations.violation === null;
      const reason = this.#reasonToSkip(run) ?? (isWaiting && isStuck ? 'the cluster did not converge' : null);
      if (reason !== null) invariant.skip(reason);
      else if (this.exemptions.areKnown) invariant.note(problem);
      else if (problem !== null) invariant.doubt = `${problem}; ${unknownFaults}`;
      invariant.isApplied ||= reason === null;
    }
  }

  override async clear(): Promise<void> {
    for (const run of this.#last.values()) await run.clear();
  }

  /** Returns the fault or event that broke the premise of a run before it was decided, whether it has passed or not. */
  #reasonToSkip(run: SpecRun): string | null {
    if (run.abandonment !== null && run.expectations.violation === null) return run.abandonment;
    const { roster } = this.cluster.inspection;
    const newest = emulatedVersions.at(-1);
    const isOlder = roster.present().some((master) => (roster.optionsOf(master).emulatedVersion ?? newest) !== newest);
    const nodes = [...run.usedNodes];
    const effects: readonly FaultEffect[] = [
      'endedContainers',
      'deletedPods',
      ...(isOlder ? (['otherVersion'] as const) : []),
      ...(run.dependsOnTime ? (['wrongTime'] as const) : []),
    ];
    const exemptions = [
      ...this.exemptions.of(effects, { nodes, pods: `${run.namespace}/` }),
      ...nodes.flatMap((node) => this.#explainedOutages(node)),
    ];
    return exemptions.find(overlapping(run))?.reason ?? null;
  }

  /** A node that is lost during the run without a fault is no exemption. */
  #explainedOutages(node: string): readonly Exemption[] {
    const causes = this.exemptions.of(['nodeOutage', 'lag', 'lostHeartbeats', 'wrongTime'], { nodes: [node] });
    const isExplained = ({ fromMs }: Exemption): boolean =>
      !this.exemptions.areKnown ||
      fromMs <= (this.#runs[0]?.fromMs ?? 0) ||
      causes.some(overlapping({ fromMs, untilMs: fromMs }));
    return this.#outages.get(node)?.filter(isExplained) ?? [];
  }

  #noteReadiness(node: Node): void {
    const name = nameOf(node);
    const nowMs = this.cluster.nowMs();
    const open = this.#outages.get(name)?.find(({ untilMs }) => untilMs === Infinity);
    const isReady = isConditionTrue(node.status?.conditions, 'Ready');
    if (open !== undefined && isReady) open.untilMs = nowMs;
    if (open === undefined && !isReady)
      addTo(this.#outages, name, { reason: `${name} was not Ready`, fromMs: nowMs, untilMs: Infinity });
  }

  #take({ key, value, previous }: KeyChange): void {
    if (/^\/registry\/(events|leases)\//.test(key) || !(value ?? previous)?.startsWith('{')) return;
    const changed = JSON.parse(value ?? previous ?? '') as KubeObject;
    if (changed.metadata === undefined) return;
    const object = value === null ? null : changed;
    const namespace = namespaceOf(changed);
    if (namespace === '' && object !== null) this.#objects.set(key, object);
    else this.#objects.delete(key);
    if (changed.kind === 'Node') this.#noteReadiness(changed as Node);
    for (const run of this.#last.values())
      if (run.state === 'running' && (namespace === '' || namespace === run.namespace)) run.take(key, object);
  }
}
