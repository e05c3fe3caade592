/**
 * Compares every answer and watch event in a simulated cluster with the committed log, whoever the client is. It only
 * listens, so the run is the same as without it.
 */
import { Subject } from 'rxjs';
import type { ExposedInformer } from '../../../src/kubernetes/informers/exposed-informer.ts';
import { parseWatchEvents } from '../../../src/kubernetes/informers/watch-event.ts';
import type { ApiRequest, ApiResponse, ApiStreamItem } from '../../../src/kubernetes/protocol/apiserver.ts';
import type { WatchRequest } from '../../../src/kubernetes/protocol/store.ts';
import type { Body } from '../../../src/runtime/actor/protocol.ts';
import { operation } from '../../../src/runtime/host/envelope.ts';
import type { SentMessage } from '../../../src/runtime/host/inspector.ts';
import type { Universe } from '../../../src/runtime/sim/universe.ts';
import type { Event } from '../../../src/store/mvcc/event.ts';
import type { Replica } from '../../../src/store/replica/replica.ts';
import type { StoreReply, StoreRequest } from '../../../src/store/replica/store-request.ts';
import { ApiModel } from '../../../src/tools/lab/checks/api-model.ts';
import { CommittedLog } from '../../../src/tools/lab/checks/committed-log.ts';
import { ReplicaFollower, storeReplyFault, storeWatchJudge } from '../../../src/tools/lab/checks/store-model.ts';
import { StoredObjects } from '../../../src/tools/lab/checks/view.ts';
import { namesInText } from '../../../src/tools/lab/stress/names.ts';
import type { WorkloadInvariant } from '../../../src/tools/lab/stress/workload-invariant.ts';

/** An open question or watch. `judge` returns what is wrong with an answer or an item, or null. */
interface Exchange {
  readonly client: string;
  readonly server: string;
  readonly judge: (body: never) => string | null;
}

export class ModelCheck {
  readonly log = new CommittedLog();
  readonly objects = new StoredObjects();
  /** Emits each change when the first replica has applied it. */
  readonly changes$ = new Subject<Event>();
  /** The error that has ended the check, or null. */
  failure: string | null = null;
  readonly #universe: Universe;
  readonly #claim: WorkloadInvariant;
  readonly #api = new ApiModel(this.log, this.objects);
  readonly #replicas = new ReplicaFollower(this.log, (change) => this.changes$.next(change));
  /** By the thread of the client and its number for the exchange. */
  readonly #asks = new Map<string, Exchange>();
  readonly #streams = new Map<string, Exchange>();

  constructor(universe: Universe, claim: WorkloadInvariant) {
    this.#universe = universe;
    this.#claim = claim;
    for (const { thread, path } of this.#actors()) this.#follow(thread, path);
    for (const message of universe.messages.subscriptions.values()) this.#take(message, false);
    universe.messages.listeners.add(this.#listener);
  }

  close(): void {
    this.#universe.messages.listeners.delete(this.#listener);
  }

  /** Returns the informers of all actors, each with the path of its actor. */
  informers(): readonly (ExposedInformer & { readonly path: string })[] {
    return this.#actors().flatMap(({ thread, path }) =>
      this.#exposed<ExposedInformer>(thread, path, 'informer').map((exposed) => ({ path, ...exposed })),
    );
  }

  #actors(): readonly { readonly thread: string; readonly path: string }[] {
    return this.#universe
      .threads()
      .flatMap(({ name, host }) => host.inspect().actors.map(({ path }) => ({ thread: name, path })));
  }

  #exposed<T>(thread: string, path: string, type: string): T[] {
    const exposed = this.#universe.thread(thread)?.host.cellAt(path)?.context.exposed ?? [];
    return [...exposed].filter(([, its]) => its === type).map(([state]) => state as T);
  }

  /** An error here would count as one of the sender. */
  readonly #listener = (message: SentMessage): void => {
    try {
      this.#follow(message.thread, message.from);
      this.#take(message, true);
    } catch (error) {
      this.failure = String(error);
      this.close();
    }
  };

  #follow(thread: string, path: string): void {
    if (!path.endsWith('/store')) return;
    const [replica] = this.#exposed<Replica>(thread, path, 'replica');
    const fault = replica === undefined ? null : this.#replicas.follow(replica.keyspace);
    if (fault !== null) this.#note(`${path} ${fault}`, fault);
  }

  #take({ thread, peer, from, to, envelope }: SentMessage, isNew: boolean): void {
    switch (envelope[0]) {
      case operation.ask:
      case operation.subscribe: {
        const exchanges = envelope[0] === operation.ask ? this.#asks : this.#streams;
        const judge = this.#judgeFor(to, envelope[6], isNew);
        if (judge === null) exchanges.delete(`${thread} ${envelope[4]}`);
        else exchanges.set(`${thread} ${envelope[4]}`, { client: from, server: to, judge });
        return;
      }
      case operation.reply:
        this.#judge(this.#asks.get(`${peer} ${envelope[1]}`), from, envelope[2]);
        return void this.#asks.delete(`${peer} ${envelope[1]}`);
      case operation.askFailed:
        return void this.#asks.delete(`${peer} ${envelope[1]}`);
      case operation.item:
        return this.#judge(this.#streams.get(`${peer} ${envelope[1]}`), from, envelope[3]);
      case operation.ended:
        return void this.#streams.delete(`${peer} ${envelope[1]}`);
    }
  }

  #judge(exchange: Exchange | undefined, from: string, body: unknown): void {
    const fault = exchange?.server === from ? exchange.judge(body as never) : null;
    if (fault !== null) this.#note(`${from} ${fault}; its client is ${exchange?.client}`, fault);
  }

  /** Stories name an object by its resource, namespace and name. */
  #note(text: string, fault: string): void {
    const names = namesInText(fault.replace(/\/registry\/(apps\/|batch\/|policy\/|\w+\.[\w.]+\/)?/g, ''));
    this.#claim.note(text, { names, message: this.#universe.messages.last });
  }

  #judgeFor(server: string, { type, request }: Body, isNew: boolean): Exchange['judge'] | null {
    const { log } = this;
    const known = log.revision;
    if (server.endsWith('/store')) {
      if (type === 'request') return (reply: StoreReply) => storeReplyFault(log, request as StoreRequest, reply, known);
      return type === 'watch' ? storeWatchJudge(log, (request as WatchRequest).options, isNew) : null;
    }
    const asked =
      server.endsWith('/apiserver') && (type === 'call' || type === 'open') ? (request as ApiRequest) : null;
    if (asked?.type !== 'resource') return null;
    if (type === 'call') return (response: ApiResponse) => this.#api.replyFault(asked, response, known);
    if (asked.verb !== 'watch') return null;
    const judge = this.#api.watchJudge(asked, isNew ? known : null);
    let isRefused = false;
    return (item: ApiStreamItem) => {
      if (item.type === 'head') isRefused = item.status !== 200;
      if (item.type === 'head' || isRefused) return null;
      return (
        parseWatchEvents(item.bytes, this.#universe.memo)
          .map(judge)
          .find((fault) => fault !== null) ?? null
      );
    };
  }
}
