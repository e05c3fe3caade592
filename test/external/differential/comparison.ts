/** Sends cases to the real kube-apiserver and to Threemaster, and keeps the differences that are not listed. */

import { type Difference, differences, normalized, signature } from './compare.ts';
import { listedDifferences } from './listed.ts';
import { type Case, type Exchange, isBranch, type Request, type Response, type Tree } from './request.ts';
import { Server } from './server.ts';
import { Session } from './session.ts';
import { lastState } from './symptoms.ts';

/** The release of the real programs. */
const peerVersion = '1.34';

export interface Finding {
  /** The case up to the request that shows the difference. */
  readonly requests: Case;
  /** The same without the earlier requests that have changed nothing. */
  readonly effective: Case;
  /** The object of the last request, as an earlier response has shown it. */
  readonly before: Tree;
  readonly difference: Difference;
}

export class Comparison implements AsyncDisposable {
  readonly real: Server;
  readonly ours: Server;
  /** The number of requests whose responses were compared. */
  compared = 0;
  /** How often each listed difference has exempted one. */
  readonly exempted = new Map<string, number>();

  /** Starts both servers with the same `flags`. `variables` are for Threemaster. */
  static async start(assets: string, flags: readonly string[], variables = {}): Promise<Comparison> {
    const starts = await Promise.allSettled([
      Server.start(assets, flags),
      Server.start(null, [`--emulated-version=${peerVersion}`, ...flags], variables),
    ]);
    const [real, ours] = starts.map((start) => (start.status === 'fulfilled' ? start.value : undefined));
    if (real !== undefined && ours !== undefined) return new Comparison(real, ours);
    await (real ?? ours)?.[Symbol.asyncDispose]();
    throw starts.find((start) => start.status === 'rejected')?.reason;
  }

  private constructor(real: Server, ours: Server) {
    this.real = real;
    this.ours = ours;
  }

  /** Runs a case until its end, or until the servers may hold different objects. */
  async run(requests: Case): Promise<Finding[]> {
    const findings: Finding[] = [];
    const earlier: Exchange[] = [];
    const sessions = [new Session(this.real), new Session(this.ours)];
    for (const [index, request] of requests.entries()) {
      const responses = await Promise.all(sessions.map((session) => session.send(request)));
      const [real, ours] = responses.map((response) => rewritten(normalized(response))) as [Response, Response];
      for (const { adjust } of listedDifferences) adjust?.(real, ours, request);
      const found = differences(request, real, ours);
      this.compared += 1;
      for (const difference of found) {
        if (this.#isExempt(difference, earlier)) continue;
        const effective = [...earlier.filter(hasEffect).map((exchange) => exchange.request), request];
        const before = lastState(request, earlier);
        findings.push({ requests: requests.slice(0, index + 1), effective, before, difference });
      }
      if (request.isNeeded === true && real.code >= 300) break;
      if (listedDifferences.some(({ endsCase }) => endsCase?.({ request, ours }, earlier) === true)) break;
      earlier.push({ request, ours });
      const hasWritten = isWrite(request) && Math.min(real.code, ours.code) < 300;
      if (hasWritten && found.some(({ place }) => place !== 'warning')) break;
    }
    await Promise.all(sessions.map((session) => session.clear()));
    return findings;
  }

  /** Runs a case, and returns its finding with the signature `wanted`. */
  async find(requests: Case, wanted: string): Promise<Finding | undefined> {
    const { compared } = this;
    const findings = await this.run(requests);
    this.compared = compared;
    return findings.find(({ difference }) => signature(difference) === wanted);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.real[Symbol.asyncDispose](), this.ours[Symbol.asyncDispose]()]);
  }

  #isExempt(difference: Difference, earlier: readonly Exchange[]): boolean {
    const listed = listedDifferences.find(({ matches }) => matches?.(difference, earlier) === true);
    if (listed !== undefined) this.exempted.set(listed.title, (this.exempted.get(listed.title) ?? 0) + 1);
    return listed !== undefined;
  }
}

function isWrite({ method, query }: Request): boolean {
  return method !== 'GET' && query?.dryRun !== 'All';
}

function hasEffect({ request, ours }: Exchange): boolean {
  return request.until !== undefined || (isWrite(request) && ours.code < 300);
}

const rewrites = listedDifferences.flatMap((listed) => listed.rewrites ?? []);

function rewritten(response: Response): Response {
  const rewrite = (tree: Tree): Tree => {
    if (typeof tree === 'string') return rewrites.reduce((text, [from, to]) => text.replace(from, to), tree);
    if (!isBranch(tree)) return tree;
    if (Array.isArray(tree)) return tree.map(rewrite);
    return Object.fromEntries(Object.entries(tree).map(([name, value]) => [name, rewrite(value)]));
  };
  const isFailure = response.body?.kind === 'Status' || typeof response.body === 'string';
  return {
    ...response,
    warnings: rewrite(response.warnings),
    body: isFailure ? rewrite(response.body) : response.body,
  };
}
