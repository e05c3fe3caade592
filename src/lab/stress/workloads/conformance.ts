/**
 * Runs the specs in a random order, many at a time. `apps` looks for races in a few common features. This workload has
 * an exact expectation for each of many features, which must also hold with faults.
 */

import type { Random } from '../../../base/random.ts';
import { hasDefaultParts } from '../../../cluster/options/default-parts.ts';
import { ClusterOptionsError } from '../../../cluster/options/options-error.ts';
import { registryPrefix } from '../../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import { type KubeObject, nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { unbrokenNodes } from '../../checks/core/history.ts';
import type { KeyChange } from '../../checks/invariants/feed.ts';
import { groupBy } from '../../common/core/collections.ts';
import { SpecRun } from '../conformance/spec-run.ts';
import { specs } from '../conformance/specs.ts';
import { maxWaitMs, Workload } from '../workload.ts';

/** These change what a spec has set up, or the times on which it counts. */
const spoiling: ReadonlySet<string> = new Set(['deletePods', 'skewClock', 'driftClock', 'upgrade']);

export class Conformance extends Workload {
  /** The objects without a namespace, by their keys. */
  readonly #objects = new Map<string, KubeObject>();
  /** The last run of each spec. */
  readonly #last = new Map<string, SpecRun>();
  readonly #runs: SpecRun[] = [];
  /** The nodes that were not Ready at some time. */
  readonly #lost = new Set<string>();
  readonly #mistakes: unknown[] = [];
  #waiting: string[] = [];
  #spareNode: string | null = null;

  override async begin(): Promise<void> {
    const nodes = this.cluster.nodes();
    if (nodes.length === 0 || !hasDefaultParts(this.cluster.inspection.options))
      throw new ClusterOptionsError(
        'conformance needs a node with simulated containers, all controllers, the default scheduler and the newest ' +
          'release: leave out the options controllers, scheduler, runtime, stages and emulatedVersion',
      );
    this.#spareNode = nodes.slice(1).at(-1) ?? null;
    this.follow(registryPrefix, (change) => this.#take(change));
    await this.catchUp();
  }

  /** Begins the next spec, unless its last run still goes on. The requests of the specs count as operations. */
  async operate(_client: number, random: Random): Promise<{ readonly type: 'done' }> {
    if (this.#waiting.length === 0) this.#waiting = random.shuffle(Object.keys(specs));
    const promise = this.#waiting.pop() ?? '';
    const spec = specs[promise];
    const former = this.#last.get(promise);
    if (spec === undefined || former?.state === 'running') return { type: 'done' };
    const nodes = this.cluster.nodes();
    const run = new SpecRun(promise, random.fork(`${this.#runs.length}`), {
      workload: this,
      objects: this.#objects,
      nodes: random.shuffle(nodes.slice(0, Math.max(1, nodes.length - 1))),
      takeSpareNode: () => this.#takeSpareNode(),
    });
    this.#runs.push(run);
    this.#last.set(promise, run);
    // A failed run keeps its objects.
    const cleared = former?.fault === null ? former.clear() : Promise.resolve();
    cleared.then(() => run.play(spec)).catch((error: unknown) => this.#mistakes.push(error));
    return { type: 'done' };
  }

  /** Makes an invariant for each spec that was decided. A spec may take any time as long as some spec gets on. */
  override async judge(): Promise<void> {
    const fair = this.#runs.filter((run) => this.#isFair(run));
    const stepsDone = (): number => fair.reduce((sum, { steps }) => sum + steps, 0);
    const awaited = (): string | null => fair.find(({ state }) => state === 'running')?.promise ?? null;
    const withinMs = maxWaitMs + this.cluster.inspection.options.timing.nodeGraceMs;
    for (let steps = -1; steps < stepsDone(); await this.settle(awaited, withinMs)) steps = stepsDone();
    if (this.#mistakes.length > 0) throw this.#mistakes[0];
    // The general checks name the cause if the whole cluster is stuck.
    const blamed = awaited() === null || (await this.hasConverged()) ? fair : [];
    const decided = this.#runs.filter((run) => (run.fault === null ? run.state === 'ended' : blamed.includes(run)));
    for (const [promise, runs] of groupBy(decided, (run) => run.promise)) {
      const invariant = this.invariant(promise);
      for (const { fault } of runs) {
        if (this.faults !== null) invariant.note(fault);
        else if (fault !== null)
          invariant.doubt = `${fault}; the fault function may have caused this, so use a fault plan to get a definite result`;
      }
    }
  }

  override async clear(): Promise<void> {
    for (const run of this.#last.values()) await run.clear();
  }

  /** Returns whether the known faults have left the spec a way to hold. */
  #isFair({ usedNodes }: SpecRun): boolean {
    const problems = this.faults ?? [];
    if (problems.some(({ fault }) => spoiling.has(fault))) return false;
    const unbroken = unbrokenNodes([...usedNodes], problems);
    return [...usedNodes].every((node) => unbroken.has(node) && !this.#lost.has(node));
  }

  #takeSpareNode(): string | null {
    const node = this.#spareNode;
    this.#spareNode = null;
    return node;
  }

  #take({ key, value, previous }: KeyChange): void {
    if (/^\/registry\/(events|leases)\//.test(key) || !(value ?? previous)?.startsWith('{')) return;
    const changed = JSON.parse(value ?? previous ?? '') as KubeObject;
    if (changed.metadata === undefined) return;
    const object = value === null ? null : changed;
    const namespace = namespaceOf(changed);
    if (namespace === '' && object !== null) this.#objects.set(key, object);
    else this.#objects.delete(key);
    if (changed.kind === 'Node' && !isConditionTrue((changed as Node).status?.conditions, 'Ready'))
      this.#lost.add(nameOf(changed));
    for (const run of this.#last.values())
      if (run.state === 'running' && (namespace === '' || namespace === run.namespace))
        run.expectations.take(key, object);
  }
}
