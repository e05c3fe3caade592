/**
 * Serves the kubelet actor's requests about its node: the CPU and memory usage for metrics.k8s.io, and the pages of a
 * kubelet's HTTP API, which clients reach through nodes/proxy.
 */
import { type Observable, of, timeout } from 'rxjs';
import { utf8 } from '../../src/base/bytes.ts';
import type { KubeletPage, KubeletPageRequest, UsageSummary } from '../../src/kubernetes/protocol/kubelet.ts';
import type { Kubelet } from '../../src/node/kubelet/kubelet.ts';
import type { NodeSituation } from '../../src/node/kubelet/node/node-flows.ts';
import { pageOf } from '../../src/node/kubelet/node/pages.ts';
import { summarize } from '../../src/node/kubelet/node/usage-flow.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Flow } from '../../src/runtime/actor/flow.ts';

const late = 'the container runtime does not respond in time';

export class Replies {
  readonly #kubelet: Kubelet;
  readonly #node: NodeSituation;
  readonly #context: StreamContext;

  constructor(kubelet: Kubelet, node: NodeSituation, context: StreamContext) {
    this.#kubelet = kubelet;
    this.#node = node;
    this.#context = context;
  }

  usage$(timeoutMs: number): Observable<UsageSummary> {
    return this.#inTime$(() => this.#usage(), timeoutMs, { type: 'unknown', message: late });
  }

  page$(page: KubeletPageRequest, timeoutMs: number): Observable<KubeletPage> {
    const source = {
      node: this.#node.description,
      limits: this.#node.limits,
      startedAtMs: this.#context.wallMs,
      pods: () => this.#kubelet.pods(),
      runtimeCalls: () => this.#kubelet.runtimeCalls,
      usage: () => this.#usage(),
    };
    const unanswered: KubeletPage = { status: 504, contentType: 'text/plain', bytes: utf8(late) };
    return this.#inTime$(() => pageOf(page, source), timeoutMs, unanswered);
  }

  #usage(): Flow<UsageSummary> {
    return summarize(this.#node.runtimePath, (uid) => this.#kubelet.find('', '', uid)?.pod);
  }

  #inTime$<Reply>(flow: () => Flow<Reply>, timeoutMs: number, otherwise: Reply): Observable<Reply> {
    const { run$, scheduler } = this.#context;
    return run$(flow).pipe(timeout({ first: timeoutMs, with: () => of(otherwise), scheduler }));
  }
}
