/**
 * Runs one spec of the stress workload `conformance`. A spec is a short script that tests one guarantee of a Kubernetes
 * component. This class is the `it` that the script gets: it sends the requests with retries, and waits for the
 * expected states.
 */

import type { Random } from '../../../base/random.ts';
import { StatusError } from '../../../cluster/api/api-client.ts';
import type { KubeObject, ObjectMeta } from '../../../kubernetes/api/object-meta.ts';
import { builtInRegistry } from '../../../kubernetes/kinds/registry.ts';
import { type Attempt, attempt, poll, unlessAbsent } from '../../common/attempt.ts';
import { Expectations } from '../core/conformance/expectations.ts';
import type { Pattern } from '../core/conformance/pattern.ts';
import { type Kind, manifest } from '../core/manifests.ts';
import type { Workload } from '../workload.ts';
import type { SpecContext } from './spec.ts';

/** What the runs of a workload share. */
export interface SpecSurroundings {
  readonly workload: Workload;
  /** The objects without a namespace, by their keys. */
  readonly objects: ReadonlyMap<string, KubeObject>;
  /** The nodes that all runs share, in a random order. */
  readonly nodes: readonly string[];
  /** Returns null if none is left. */
  readonly takeSpareNode: () => string | null;
}

/** Ends a spec that can neither hold nor fail any more. The message says why. */
class Abandoned extends Error {}

const eventWaitMs = 10_000;

export class SpecRun implements SpecContext {
  readonly guarantee: string;
  readonly namespace: string;
  readonly random: Random;
  readonly expectations: Expectations;
  state: 'running' | 'ended' | 'abandoned' = 'running';
  /** Why it was abandoned, or null. */
  abandonment: string | null = null;
  /** From its start until it has ended or has seen a forbidden state. */
  readonly fromMs: number;
  untilMs = Infinity;
  dependsOnTime = false;
  /** The number of finished steps. */
  steps = 0;
  /** The nodes with a kubelet that its pods use. */
  readonly usedNodes = new Set<string>();
  readonly #surroundings: SpecSurroundings;
  /** The objects without a namespace that it has created. */
  readonly #created = new Set<string>();
  #refusal: string | null = null;

  constructor(guarantee: string, random: Random, surroundings: SpecSurroundings) {
    this.guarantee = guarantee;
    this.namespace = surroundings.workload.nextName();
    this.random = random;
    this.fromMs = surroundings.workload.cluster.nowMs();
    this.expectations = new Expectations(surroundings.objects);
    this.#surroundings = surroundings;
  }

  /** What has gone wrong, or what the spec still waits for. */
  get problem(): string | null {
    const awaited = this.state === 'running' ? (this.expectations.missing() ?? this.#refusal) : null;
    const problem = this.expectations.violation ?? awaited;
    return problem && `in ${this.namespace}, ${problem}`;
  }

  /** Resolves when the spec has ended. Rejects only for a mistake in it. */
  async play(spec: (it: SpecContext) => Promise<unknown>): Promise<void> {
    try {
      await this.create('Namespace', this.namespace);
      await this.expect('ServiceAccount', 'default', {});
      await spec(this);
      this.state = 'ended';
    } catch (error) {
      if (!(error instanceof Abandoned || this.#isOver)) throw error;
      this.state = 'abandoned';
      this.abandonment = (error as Error).message;
    }
    this.#decide();
  }

  /** Takes the new state of a key, or null for its deletion. */
  take(key: string, object: KubeObject | null): void {
    this.expectations.take(key, object);
    if (this.expectations.violation !== null) this.#decide();
  }

  /** Deletes its namespace, and its objects without one. */
  async clear(): Promise<void> {
    for (const reference of this.#created) await this.#surroundings.workload.remove(reference);
  }

  node(): string {
    return this.#use(this.#surroundings.nodes[0] ?? null);
  }

  nodes(): readonly string[] {
    return this.#surroundings.nodes.slice(0, 2).map((node) => this.#use(node));
  }

  spareNode(): string {
    return this.#use(this.#surroundings.takeSpareNode());
  }

  usesTime(): void {
    this.dependsOnTime = true;
  }

  id(name: string): string {
    return `${this.namespace}-${name}`;
  }

  async create(kind: Kind, name: string, fields: object = {}, metadata: Partial<ObjectMeta> = {}): Promise<void> {
    const object = manifest(kind, { name, ...metadata }, fields);
    if (!isNamespaced(object)) this.#created.add(`${kind.toLowerCase()}/${name}`);
    const exists = (outcome: Attempt<unknown>): boolean =>
      outcome.type === 'done' || reasonOf(outcome) === 'AlreadyExists';
    await this.#send(`${kind} ${name} is not created`, () => this.#api.create(object, this.#scope), exists);
  }

  async refuse(code: number, kind: Kind, name: string, fields: object): Promise<void> {
    const create = (): Promise<unknown> => this.#api.create(manifest(kind, { name }, fields), this.#scope);
    const hasResponse = (outcome: Attempt<unknown>): boolean => {
      if (outcome.type === 'done') this.expectations.violation ??= `${kind} ${name} was not refused`;
      return outcome.type === 'done' || (outcome.error instanceof StatusError && outcome.error.status.code === code);
    };
    await this.#send(`${kind} ${name} is not refused with ${code}`, create, hasResponse);
  }

  patch(kind: Kind, name: string, patch: object, subresource = ''): Promise<void> {
    const options = { ...this.#scope, type: 'strategic', subresource } as const;
    // A patch that removes the last finalizer finds no object if the client has to repeat it.
    const send = (): Promise<unknown> => unlessAbsent(this.#api.patch(`${kind}/${name}`, patch, options));
    return this.#send(`${kind} ${name} is not patched`, send);
  }

  delete(kind: Kind, name: string, options: object = {}): Promise<void> {
    const body = { propagationPolicy: 'Background', ...options };
    const remove = (): Promise<unknown> => unlessAbsent(this.#api.delete(`${kind}/${name}`, { ...this.#scope, body }));
    return this.#send(`${kind} ${name} is not deleted`, remove);
  }

  async expect<T = KubeObject>(kind: Kind, name: string, ...patterns: readonly Pattern[]): Promise<readonly T[]> {
    if (!(await this.#surroundings.workload.catchUp())) throw new Abandoned('the store did not respond');
    const expectation = this.expectations.expect({ kind, name }, patterns);
    await this.#until(() => expectation.met !== null);
    return expectation.met as readonly T[];
  }

  async awaitEvent(reason: string): Promise<void> {
    const isSeen = async (): Promise<boolean> => {
      const events = await attempt(() => this.#api.list<{ readonly reason?: string }>('events', this.#scope));
      return events.type === 'done' && events.value.some((event) => event.reason === reason);
    };
    if (!(await poll(this.#surroundings.workload.cluster, isSeen, Boolean, eventWaitMs)))
      throw new Abandoned(`no Event with the reason ${reason} came`);
    this.steps += 1;
  }

  forbid(kind: Kind, name: string, pattern: Pattern): () => void {
    return this.expectations.forbid({ kind, name }, pattern);
  }

  get #api(): Workload['cluster']['api'] {
    return this.#surroundings.workload.cluster.api;
  }

  get #scope(): { readonly namespace: string } {
    return { namespace: this.namespace };
  }

  get #isOver(): boolean {
    return this.#surroundings.workload.subscriptions.closed;
  }

  #decide(): void {
    this.untilMs = Math.min(this.untilMs, this.#surroundings.workload.cluster.nowMs());
  }

  #use(node: string | null): string {
    if (node === null) throw new Abandoned('the spec needs a node for itself, and none was free');
    this.usedNodes.add(node);
    return node;
  }

  /** A request with an unknown result could take effect at any later step, so it ends the spec. */
  async #send(
    problem: string,
    request: () => Promise<unknown>,
    isFinal = ({ type }: Attempt<unknown>): boolean => type === 'done',
  ): Promise<void> {
    await this.#until(async () => {
      const outcome = await this.#surroundings.workload.measure(request);
      if (outcome.type === 'unclear') throw new Abandoned('a request of the spec had an indeterminate outcome');
      if (outcome.type !== 'done') this.#refusal = `${problem}: ${outcome.error.message}`;
      return isFinal(outcome);
    });
    this.#refusal = null;
  }

  async #until(isDone: () => boolean | Promise<boolean>): Promise<void> {
    const { cluster } = this.#surroundings.workload;
    if (!(await poll(cluster, isDone, (done) => done || this.#isOver, Infinity)))
      throw new Abandoned('the run has ended');
    this.steps += 1;
  }
}

function isNamespaced({ apiVersion = '', kind = '' }: Pick<KubeObject, 'apiVersion' | 'kind'>): boolean {
  const [version = '', group = ''] = apiVersion.split('/').toReversed();
  return builtInRegistry().kind({ group, version, kind })?.isNamespaced ?? true;
}

function reasonOf(outcome: Attempt<unknown>): string | undefined {
  return 'error' in outcome && outcome.error instanceof StatusError ? outcome.error.status.reason : undefined;
}
