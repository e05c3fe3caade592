/**
 * The audit of a simulated stress run. It keeps the committed log, a record of every change that the store commits, and
 * compares every reply and watch event with it, whoever the client is. It also checks each commit, and the messages
 * between replicas against the rules of Raft. It only listens, so the run is the same as without it.
 *
 * With `audits: false`, it only keeps the committed log for other checks.
 */

import { filter, type Observable, Subject, startWith } from 'rxjs';
import { registryPrefix } from '../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import type { ExposedInformer } from '../../kubernetes/informers/exposed-informer.ts';
import { parseWatchEvents } from '../../kubernetes/informers/watch-event.ts';
import type { ApiResponse, ApiStreamItem } from '../../kubernetes/protocol/apiserver.ts';
import { sendFailures } from '../../runtime/actor/failure.ts';
import type { Body } from '../../runtime/actor/protocol.ts';
import { operation } from '../../runtime/host/delivery/envelope.ts';
import type { SentMessage } from '../../runtime/host/inspector.ts';
import type { Universe } from '../../runtime/sim/universe.ts';
import type { Event } from '../../store/mvcc/event.ts';
import { overlaps, partsOf, prefixRange } from '../../store/mvcc/key-range.ts';
import { type Transaction } from '../../store/mvcc/transaction.ts';
import type { WatchRequest } from '../../store/protocol/store.ts';
import type { Replica } from '../../store/replica/replica.ts';
import type { StoreReply, StoreRequest } from '../../store/replica/store-request.ts';
import { raftMessageOf } from '../engine/core/flood.ts';
import { apiRequestIn } from '../replay/core/messages/describe.ts';
import { isApiServer, isStore } from '../replay/core/participants.ts';
import { namesInText } from '../stress/core/names.ts';
import type { WorkloadInvariant } from '../stress/core/workload-invariant.ts';
import { ApiModel } from './core/api-model.ts';
import type { Claim } from './core/claim.ts';
import { CommitCheck } from './core/commit-check.ts';
import { CommittedLog } from './core/committed-log.ts';
import { DeletionAudit } from './core/deletion-audit.ts';
import { InformerCheck } from './core/informer-check.ts';
import { RaftModel } from './core/raft-model.ts';
import { ReplicaStates } from './core/replica-states.ts';
import { StoreLedger } from './core/store-ledger.ts';
import { compactionProblem, ReplicaFollower, storeReplyProblem, storeWatchJudge } from './core/store-model.ts';
import { StoredObjects } from './core/view.ts';
import { Writers } from './core/writers.ts';

/** An open request or watch. `judge` returns what is wrong with a reply or an item, or null. */
interface Exchange {
  readonly client: string;
  readonly server: string;
  readonly judge: (body: never, serverThread: string) => string | null;
  /** Returns what is wrong if the request is reported as never delivered, or null. */
  readonly judgeLoss?: () => string | null;
  /** The sequence number of the last item that was judged. */
  lastItem?: number;
}

type Claims = Readonly<Record<'agreement' | 'deletions' | 'changes', Pick<WorkloadInvariant, 'note' | 'skip'>>>;

export interface ModelOptions {
  readonly audits: boolean;
  /** False if leaders trust their leases. */
  readonly confirmsReads: boolean;
}

type Judges = Pick<Exchange, 'judge' | 'judgeLoss'>;

export class ModelCheck {
  readonly log = new CommittedLog();
  readonly objects = new StoredObjects();
  readonly writers = new Writers();
  /** The error that has ended the check, or null. */
  failure: string | null = null;
  readonly #universe: Universe;
  readonly #claims: Claims;
  readonly #options: ModelOptions;
  readonly #api = new ApiModel(this.log, this.objects, (reason) => this.#claims.agreement.skip(reason));
  readonly #deletions = new DeletionAudit(this.log, this.objects, this.writers, this.#claim('deletions'));
  readonly #commits = new CommitCheck(this.log, this.objects, this.writers, this.#claim('changes'));
  readonly #caches = new InformerCheck(this.log, this.objects);
  readonly #changes$ = new Subject<Event>();
  readonly #ledger = new StoreLedger();
  readonly #raft = new RaftModel();
  readonly #states = new ReplicaStates();
  readonly #known = new WeakSet<Replica>();
  readonly #replicas = new ReplicaFollower(this.log, (change) => {
    if (this.#options.audits) this.#audit(change);
    this.#changes$.next(change);
  });
  /** By the thread of the client and its number for the exchange. */
  readonly #asks = new Map<string, Exchange>();
  readonly #streams = new Map<string, Exchange>();
  /** The requests that have had an interim response, by server and ticket. */
  readonly #slowCalls = new Map<string, Judges>();

  constructor(universe: Universe, claims: Claims, options: ModelOptions) {
    this.#options = options;
    this.#universe = universe;
    this.#claims = claims;
    for (const { thread, path } of this.#actors()) this.#follow(thread, path);
    if (options.audits) for (const message of universe.messages.subscriptions.values()) this.#take(message, false);
    universe.messages.listeners.add(this.#listener);
  }

  close(): void {
    this.#universe.messages.listeners.delete(this.#listener);
  }

  /** Emits the existing keys with a prefix, and then each change when the first replica has applied it. */
  changesOf(prefix: string): Observable<Event> {
    const existing = this.log.range(prefixRange(prefix), this.log.revision);
    return this.#changes$.pipe(
      filter(({ keyValue }) => keyValue.key.startsWith(prefix)),
      startWith(...existing.map((keyValue): Event => ({ type: 'put', keyValue, previous: null }))),
    );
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

  /** Catches its own errors, because they would otherwise be blamed on the sender of the message. */
  readonly #listener = (message: SentMessage): void => {
    try {
      if (!this.#options.audits) return this.#follow(message.thread, message.from);
      const { clocks } = this.#universe.hostFaults;
      if (clocks.length > 0) this.#deletions.wrongClockRevision = this.log.revision;
      if (clocks.some(({ rate }) => rate > 1)) this.#ledger.fastClockMs = this.#universe.nowMs;
      this.#follow(message.thread, message.from, raftMessageOf(message.envelope));
      this.#take(message, true);
      if (!this.#caches.takeTurn(this.#universe.nowMs)) return;
      for (const { path, informer } of this.informers())
        this.#note(`an informer of ${path}`, this.#caches.problemOf(informer));
    } catch (error) {
      this.failure = String(error);
      this.close();
    }
  };

  #audit(change: Event): void {
    const problem = this.#ledger.committed(change, this.#universe.nowMs);
    if (typeof problem === 'string') this.#note('the store', problem);
    else if (problem !== null) this.#claims.agreement.skip(problem.skipped);
    this.#deletions.committed(change, this.#universe.wallMs);
    this.#commits.committed(change);
  }

  #claim(name: keyof Claims): Claim {
    return {
      note: (violation) => this.#claims[name].note(violation, { names: traceNames(violation) }),
      skip: (reason) => this.#claims[name].skip(reason),
    };
  }

  #follow(thread: string, path: string, raft: ReturnType<typeof raftMessageOf> = null): void {
    const [replica] = isStore(path) ? this.#exposed<Replica>(thread, path, 'replica') : [];
    if (replica === undefined) return;
    if (!this.#options.audits) return void this.#replicas.follow(replica.keyspace);
    if (!this.#known.has(replica)) this.#note(path, this.#raft.restarted(replica.status(), replica.votedFor));
    this.#known.add(replica);
    this.#note(path, this.#replicas.follow(replica.keyspace));
    this.#note(path, this.#states.compare(replica, this.log.base));
    this.#note(path, raft && this.#raft.sent(raft, () => replica.status()));
  }

  #take({ thread, peer, from, to, envelope }: SentMessage, isNew: boolean): void {
    switch (envelope[0]) {
      case operation.ask:
      case operation.subscribe: {
        const exchanges = envelope[0] === operation.ask ? this.#asks : this.#streams;
        if (isStore(to) && !isApiServer(from) && writesObjects(envelope[6])) this.writers.bypassesApi = true;
        const judges = isStore(to)
          ? this.#storeJudges(to, envelope[6], isNew)
          : this.#apiJudges(to, envelope[6], isNew);
        if (judges === null) exchanges.delete(`${thread} ${envelope[4]}`);
        else exchanges.set(`${thread} ${envelope[4]}`, { client: from, server: to, ...judges });
        return;
      }
      case operation.reply:
        this.#judge(this.#asks.get(`${peer} ${envelope[1]}`), thread, from, envelope[2]);
        return void this.#asks.delete(`${peer} ${envelope[1]}`);
      case operation.askFailed:
        if (sendFailures[envelope[2]].definite)
          this.#note(from, this.#asks.get(`${peer} ${envelope[1]}`)?.judgeLoss?.() ?? null);
        return void this.#asks.delete(`${peer} ${envelope[1]}`);
      case operation.item: {
        const stream = this.#streams.get(`${peer} ${envelope[1]}`);
        // An item that a fault has dropped can be retransmitted.
        if (stream === undefined || envelope[2] <= (stream.lastItem ?? -1)) return;
        if (stream.server === from) stream.lastItem = envelope[2];
        return this.#judge(stream, thread, from, envelope[3]);
      }
      case operation.ended:
        return void this.#streams.delete(`${peer} ${envelope[1]}`);
    }
  }

  #judge(exchange: Exchange | undefined, thread: string, from: string, body: unknown): void {
    if (exchange?.server === from)
      this.#note(from, exchange.judge(body as never, thread), `; its client is ${exchange.client}`);
  }

  #note(culprit: string, problem: string | null, rest = ''): void {
    if (problem === null) return;
    this.#claims.agreement.note(`${culprit} ${problem}${rest}`, {
      names: traceNames(problem),
      message: this.#universe.messages.last,
    });
  }

  #storeJudges(server: string, { type, request }: Body, isNew: boolean): Judges | null {
    const { log } = this;
    const known = log.revision;
    if (type === 'watch') return { judge: storeWatchJudge(log, (request as WatchRequest).options, isNew) };
    if (type !== 'request') return null;
    const settle = this.#ledger.onRequest(request as StoreRequest, this.#universe.nowMs);
    const leaderProblem =
      this.#options.confirmsReads && needsLeader(request as StoreRequest) ? this.#raft.onRequest() : null;
    const judge = (reply: StoreReply, thread: string): string | null => {
      const problem = settle(reply) ?? storeReplyProblem(log, request as StoreRequest, reply, known);
      const [replica] = this.#exposed<Replica>(thread, server, 'replica');
      if (problem !== null || replica === undefined) return problem;
      if (reply.type === 'failed')
        return compactionProblem(request as StoreRequest, reply, replica.keyspace.compactRevision);
      return leaderProblem?.(replica.status()) ?? null;
    };
    return { judge, judgeLoss: () => settle(null) };
  }

  #apiJudges(server: string, body: Body, isNew: boolean): Judges | null {
    if (body.type === 'collect' && isApiServer(server)) return this.#takeSlowCall(`${server} ${body.request}`);
    const known = this.log.revision;
    const asked = apiRequestIn(server, body);
    if (asked?.type !== 'resource') return null;
    const settle = this.#deletions.onRequest(asked);
    this.#commits.onRequest(asked);
    const judgeReply = (response: ApiResponse): string | null => {
      if (response.ticket !== undefined) {
        this.#slowCalls.set(`${server} ${response.ticket}`, { judge: judgeReply });
        return null;
      }
      if (response.status < 500) settle?.();
      return this.#api.replyProblem(asked, response, known);
    };
    if (body.type === 'call') return { judge: judgeReply };
    if (asked.verb !== 'watch') return null;
    const judgeEvent = this.#api.watchJudge(asked, isNew ? known : null);
    let isRefused = false;
    const judge = (item: ApiStreamItem): string | null => {
      if (item.type === 'head') isRefused = item.status !== 200;
      if (item.type === 'head' || isRefused) return null;
      const faults = parseWatchEvents(item.bytes, this.#universe.memo).map(judgeEvent);
      return faults.find((problem) => problem !== null) ?? null;
    };
    return { judge };
  }

  #takeSlowCall(key: string): Judges | null {
    const judges = this.#slowCalls.get(key) ?? null;
    this.#slowCalls.delete(key);
    return judges;
  }
}

function needsLeader(request: StoreRequest): boolean {
  return request.type === 'range' ? !request.serializable : ['readRevision', 'leaseKeepAlive'].includes(request.type);
}

/** Traces name an object by its resource, namespace and name. */
function traceNames(problem: string): readonly string[] {
  return namesInText(problem.replace(/\/registry\/(apps\/|batch\/|policy\/|\w+\.[\w.]+\/)?/g, ''));
}

function writesObjects({ type, request }: Body): boolean {
  const writes = ({ success, failure }: Transaction): boolean =>
    [...success, ...failure].some((step) => {
      if (step.type === 'transaction') return writes(step.transaction);
      if (step.type === 'put') return step.key.startsWith(registryPrefix);
      return (
        step.type === 'deleteRange' && partsOf(step.range).some((part) => overlaps(part, prefixRange(registryPrefix)))
      );
    });
  const asked = request as StoreRequest;
  return type === 'request' && asked.type === 'transaction' && writes(asked.transaction);
}
