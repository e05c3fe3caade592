/** What is measured in a drawn scenario. It uses only what clients without retries can see. */

import type { Tree } from '../request.ts';
import { type Call, type ControlPlane, mastersWith, until } from './control-plane.ts';
import type { TimedFault } from './draw.ts';
import { type Findings, isSuccess, kindOf, medianMs, podSpec, send, type Timed, write } from './probe.ts';

const timeoutMs = 2_000;
/** HAProxy tries a server that refuses connections for 3 s. */
const patienceMs = 4_000;
const withTimeout = (call: Call): Call => ({ ...call, target: `${call.target}?timeout=${timeoutMs / 1_000}s` });

const calls = {
  writes: withTimeout(write),
  reads: withTimeout({ method: 'GET', target: '/api/v1/namespaces/default' }),
  '/readyz': { method: 'GET', target: '/readyz' },
} as const satisfies Record<string, Call>;
type Series = keyof typeof calls;

/** The requests of one second. Since they are five, round-robin sends each series to each of two or three servers. */
const second: readonly Series[] = ['writes', 'reads', 'writes', 'reads', '/readyz'];

const pods = '/api/v1/namespaces/default/pods';
const deployments = '/apis/apps/v1/namespaces/default/deployments';
const labels = { app: 'probe' };

function deployment(revisionHistoryLimit: number): Tree {
  const template = { metadata: { labels }, spec: podSpec };
  const spec = { paused: true, replicas: 0, revisionHistoryLimit, selector: { matchLabels: labels }, template };
  return { metadata: { name: 'probe' }, spec };
}

/** Gives work to the controllers and the scheduler, through any API server that works. */
class Employer {
  readonly #plane: ControlPlane;
  #turn = 0;
  #changes = 0;

  constructor(plane: ControlPlane) {
    this.#plane = plane;
  }

  async controllers(): Promise<boolean> {
    this.#changes += 1;
    const target = `${deployments}/probe`;
    const changed = await this.#send({ method: 'PUT', target, body: deployment(this.#changes) });
    if (changed === undefined) return false;
    return this.#shows(target, (status) => status?.observedGeneration >= changed.metadata.generation);
  }

  async scheduler(): Promise<boolean> {
    const body = { metadata: { generateName: 'probe-' }, spec: podSpec };
    const created = await this.#send({ method: 'POST', target: pods, body });
    if (created === undefined) return false;
    const target = `${pods}/${created.metadata.name}`;
    const isDecided = await this.#shows(target, (status) => status?.conditions !== undefined);
    void send(this.#plane, this.#master(), withTimeout({ method: 'DELETE', target }), timeoutMs);
    return isDecided;
  }

  async #shows(target: string, isDone: (status: Tree) => boolean): Promise<boolean> {
    for (const pauseMs of [200, 400, 600, 800]) {
      await this.#plane.sleep(pauseMs);
      const object = await this.#send({ method: 'GET', target });
      if (object === undefined || isDone(object.status)) return object !== undefined;
    }
    return false;
  }

  #master(): string {
    const masters = mastersWith(this.#plane.layout, 'api');
    return masters[this.#turn % masters.length] ?? '';
  }

  async #send(call: Call): Promise<Tree | undefined> {
    const response = await send(this.#plane, this.#master(), withTimeout(call), timeoutMs);
    if (isSuccess(response)) return JSON.parse(response.text);
    this.#turn += 1;
    return undefined;
  }
}

const roles = ['controllers', 'scheduler'] as const;

export class Observer {
  readonly #plane: ControlPlane;
  readonly #startMs: number;
  readonly #sent: Record<Series, Promise<Timed>[]> = { writes: [], reads: [], '/readyz': [] };
  readonly #actedMs = { controllers: [0], scheduler: [0] };
  readonly #loops: Promise<unknown>;
  #failedMs = 0;
  #isStopped = false;

  /** Resolves when the controllers and the scheduler have acted. */
  static async warmUp(plane: ControlPlane): Promise<void> {
    const [master = ''] = mastersWith(plane.layout, 'api');
    await send(plane, master, { method: 'DELETE', target: pods });
    await send(plane, master, { method: 'POST', target: deployments, body: deployment(0) });
    const employer = new Employer(plane);
    for (const role of roles) await until(plane, `the ${role} to act`, () => employer[role]());
  }

  /** Begins to send requests to `address`. */
  constructor(plane: ControlPlane, address: string) {
    this.#plane = plane;
    this.#startMs = plane.nowMs();
    this.#loops = Promise.all([this.#request(address), ...roles.map((role) => this.#employ(role))]);
  }

  elapsedMs(): number {
    return this.#plane.nowMs() - this.#startMs;
  }

  hasRecovered(): boolean {
    const sinceMs = this.elapsedMs() - 5_000;
    return this.#failedMs < sinceMs && roles.every((role) => Math.max(...this.#actedMs[role]) > sinceMs);
  }

  /** `endMs` is the end of the last fault. The time of a write is measured during `slowing`. */
  async stop(endMs: number, slowing: TimedFault | undefined): Promise<Findings> {
    this.#isStopped = true;
    const stopMs = this.elapsedMs();
    await this.#loops;
    const found: Record<string, Findings[string]> = {};
    const atMs = ({ sentMs }: Timed): number => sentMs - this.#startMs;
    for (const series of new Set(second)) {
      const failed = (await Promise.all(this.#sent[series])).filter((response) => !isSuccess(response));
      const periodMs = 1_000 / second.filter((each) => each === series).length;
      found[`${series} fail for, ms`] = failed.length * periodMs;
      if (series === '/readyz') continue;
      found[`${series} work again after, ms`] = Math.max(endMs, ...failed.map(atMs)) - endMs;
      found[`errors of ${series}`] = errorsOf(failed, periodMs);
    }
    for (const role of roles) {
      const times = [...this.#actedMs[role].filter((time) => time < stopMs), stopMs];
      found[`longest pause of the ${role}, ms`] = Math.max(
        ...times.map((time, index) => time - (times[index - 1] ?? 0)),
      );
    }
    if (slowing === undefined) return found;
    const isSlowed = (each: Timed) =>
      atMs(each) >= slowing.atS * 1_000 && atMs(each) < (slowing.atS + slowing.forS) * 1_000;
    return { ...found, 'time of a write, ms': medianMs((await Promise.all(this.#sent.writes)).filter(isSlowed)) };
  }

  async #request(address: string): Promise<void> {
    for (let count = 0; !this.#isStopped; count += 1) {
      // Half a step, so that no request races with a fault, which begins and ends on a full second.
      await this.#plane.sleep(Math.max(0, ((count + 0.5) * 1_000) / second.length - this.elapsedMs()));
      const series = second[count % second.length] ?? 'writes';
      const sent = send(this.#plane, address, calls[series], patienceMs).then((response) => {
        if (!isSuccess(response)) this.#failedMs = this.elapsedMs();
        return response;
      });
      this.#sent[series].push(sent);
    }
  }

  async #employ(role: (typeof roles)[number]): Promise<void> {
    const employer = new Employer(this.#plane);
    while (!this.#isStopped) {
      const pause = this.#plane.sleep(1_000);
      if (await employer[role]()) this.#actedMs[role].push(this.elapsedMs());
      await pause;
    }
  }
}

/**
 * Returns the kinds of errors, those of less than 3 s in parentheses. At the timeout of a request, several timers of
 * kube-apiserver race, and it sends 504 or 500 or closes the connection, so these are one kind.
 */
function errorsOf(failed: readonly Timed[], periodMs: number): readonly string[] {
  const isAtTimeout = ({ tookMs }: Timed): boolean => tookMs > timeoutMs - 50 && tookMs < timeoutMs + 800;
  const kinds = failed.map((response) => (isAtTimeout(response) ? 'timeout' : kindOf(response)));
  const isBrief = (kind: string): boolean => kinds.filter((each) => each === kind).length * periodMs < 3_000;
  return [...new Set(kinds)].map((kind) => (isBrief(kind) ? `(${kind})` : kind));
}
