/** Starts calls without awaiting them, and records what their outcomes promise about the cluster. */
import type { Cluster, ClusterStatus, FaultReport, FaultStep, RecoveryReport } from '../../../../src/index.ts';
import type { Trace } from '../scenario.ts';
import { Tally } from '../tally.ts';
import { type Call, callText } from './calls.ts';

export const echoActor = 'test/clusters/threads/echo-actor.ts';
const refusals = /^(ClusterOptions|Membership|Recovery|FaultPlan|Status|StoreRequest|WaitTimeout|AskFailed)Error$/;
/** The messages of InvariantError and ThreadEndedError, which other errors and the report of a plan can wrap. */
const internalMessages = /no thread |thread \S+ has ended/;
const statesAfter: Readonly<Record<string, readonly string[]>> = {
  kill: ['down'],
  pause: ['paused', 'down'],
  restart: ['running'],
};

/** Returns whether a call can change the parts of a member. */
function concerns(call: Call, member: string): boolean {
  return ['recover', 'addMaster'].includes(call.method) || callText(call).includes(`"${member}`);
}

/** Returns whether a call has its effect in one turn, which is in the order of the calls. */
function isOneStep({ method, args }: Call): boolean {
  return method === 'restart' ? args.length === 1 : /^(kill|pause|resume|slow|isolate|spawn)$/.test(method);
}

export class History {
  readonly violations = new Set<string>();
  readonly calls = new Tally();
  readonly marks = new Tally();
  readonly pending = new Set<Call>();
  /** The member of each spawned actor. */
  readonly homes = new Map<string, string>();
  /** What has been killed or paused. */
  readonly hit = new Set<string>();
  readonly acknowledged: string[] = [];
  readonly added = new Set<string>();
  readonly removed = new Set<string>();
  /** The members for which a removal was begun, by a call or by a plan. */
  readonly doomed = new Set<string>();
  /** The nodes whose removal has failed halfway, and needs another call. */
  readonly halfRemoved = new Set<string>();
  hasHealError = false;
  readonly #cluster: Cluster;
  readonly #trace: Trace;
  /** All calls, each with those that were pending at its start. */
  readonly #begun = new Map<Call, readonly Call[]>();
  readonly #resolved = new Set<Call>();
  #spawns = 0;

  constructor(cluster: Cluster, trace: Trace) {
    this.#cluster = cluster;
    this.#trace = trace;
  }

  /** True if a recovery has replaced the masters, which can lose acknowledged writes. */
  get hasRecovered(): boolean {
    return this.marks.of('recovered') > 0;
  }

  say(text: string): void {
    this.#trace(`${this.#cluster.nowMs().toFixed(1).padStart(9)} ${text}`);
  }

  /** Resolves when the call has ended in any way. */
  async start(call: Call): Promise<void> {
    const text = callText(call);
    this.say(`${text} begins`);
    this.calls.add(call.method);
    if (call.hits !== undefined) this.hit.add(call.hits);
    if ([...this.pending].some(({ method }) => /^(add|remove)Master$/.test(method)) && call.hits !== undefined)
      this.marks.add('fault during a change');
    this.#begun.set(call, [...this.pending]);
    this.pending.add(call);
    try {
      await this.#make(call);
      this.#resolved.add(call);
      this.say(`${text} resolves`);
    } catch (error) {
      const { name, message } = error as Error;
      this.say(`${text} rejects with ${name}: ${message}`);
      this.marks.add(/stopp(ed|ing)/.test(message) ? 'refused by the stop' : name);
      if (call.method === 'removeNode' && name === 'StatusError') this.halfRemoved.add(String(call.args[0]));
      if (!refusals.test(name) || internalMessages.test(message))
        this.violations.add(`${text} rejects with an internal error: ${name}: ${message}`);
    } finally {
      this.pending.delete(call);
    }
  }

  /** Resolves with the status, which must show each master whose replica is stopped before and after the call. */
  async status(): Promise<ClusterStatus> {
    const { roster, faults, hasActor } = this.#cluster.inspection;
    const stopped = (): readonly string[] =>
      roster.replicas().filter((name) => hasActor(`${name}/store`) && faults.isStopped(`${name}/store`));
    const before = stopped();
    let isUndisturbed = true;
    const changes = this.#cluster.inspection.events$.subscribe(({ type }) => {
      isUndisturbed &&= !['killed', 'paused', 'restarted', 'resumed'].includes(type);
    });
    const status = await this.#cluster.status().finally(() => changes.unsubscribe());
    for (const name of isUndisturbed ? stopped().filter((each) => before.includes(each)) : []) {
      if (!this.#cluster.masters().includes(name)) this.marks.add('stopped while joining or leaving');
      const master = status.masters.find((each) => each.name === name);
      if (master?.ready !== false || status.problems?.length === 0)
        this.violations.add(`the status hides that the replica of ${name} is stopped`);
    }
    for (const { name, parts } of status.masters)
      if (parts.length === 0) this.violations.add(`the status has no parts of ${name}`);
    return status;
  }

  /** Checks that each member is as its last kill, pause or restart has left it. */
  async checkEffects(): Promise<void> {
    // No part of a paused cluster reports its state.
    if (this.#cluster.inspection.faults.isClusterPaused) return;
    const members = [...this.#cluster.masters(), ...this.#cluster.nodes()];
    const due = new Map(members.map((name) => [name, this.#statesOf(name)]));
    const { masters, nodes } = await this.status();
    for (const { name, parts } of [...masters, ...nodes]) {
      const states = due.get(name);
      if (states === undefined) continue;
      this.marks.add('effect checked');
      for (const { path, state } of parts)
        if (!states.includes(state)) this.violations.add(`${path} is ${state}, although its last call has resolved`);
    }
  }

  /** Returns the states that the parts of a member can have now, or undefined if the calls leave that open. */
  #statesOf(member: string): readonly string[] | undefined {
    const calls = [...this.#begun.keys()].filter((call) => concerns(call, member));
    const last = calls.at(-1);
    if (last?.args.length !== 1 || last.args[0] !== member || !this.#resolved.has(last)) return undefined;
    if (!this.#begun.get(last)?.every((call) => !concerns(call, member) || isOneStep(call))) return undefined;
    const resumesPart = ({ method, args }: Call): boolean =>
      method === 'pause' && args[0] !== member && args.length > 1;
    return last.method === 'pause' && calls.some(resumesPart) ? undefined : statesAfter[last.method];
  }

  async #make({ method, args }: Call): Promise<void> {
    const name = String(args[0]);
    if (method === 'status') return void (await this.status());
    if (method === 'spawn') return this.#spawn(name);
    if (method === 'plan') return this.#runPlan(args[0] as FaultStep);
    const isRemoval = method === 'removeMaster' || method === 'removeNode';
    if (isRemoval) this.doomed.add(name);
    const result: unknown = await Reflect.apply(this.#cluster[method] as () => unknown, this.#cluster, args);
    if (isRemoval) this.removed.add(name);
    if (method === 'addMaster' || method === 'addNode') this.added.add((result as { name: string }).name);
    if (method === 'recover' && !(result as RecoveryReport).dryRun) this.added.add((result as RecoveryReport).master);
  }

  async #spawn(member: string): Promise<void> {
    this.#spawns += 1;
    const name = `resident-${this.#spawns}`;
    await this.#cluster.spawn(name, echoActor, { member, args: { first: 'hello' } });
    this.homes.set(name, member);
  }

  async #runPlan(step: FaultStep): Promise<void> {
    if ('removeMasters' in step) this.doomed.add(String(step.removeMasters));
    const { faults }: FaultReport = await this.#cluster.faults.run({ steps: [step] });
    for (const { prevented, healError } of faults) {
      const problem = healError ?? prevented ?? '';
      if (problem !== '') this.say(`a fault of a plan has failed: ${problem}`);
      if (internalMessages.test(problem)) this.violations.add(`a plan reports an internal error: ${problem}`);
      this.hasHealError ||= healError !== undefined;
    }
  }
}
