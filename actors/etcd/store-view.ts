/**
 * Gives one call of etcd's API access to the store. If the client is a pod, its requests are restricted by the rules of
 * pod-view.ts. Large replies first reserve room in the reply budget, which limits the memory held for slow clients.
 */
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { StreamReader, SubscribeEffect } from '../../src/runtime/actor/exchanges.ts';
import { replyMargin, smallReplyBytes } from '../../src/runtime/actor/limits.ts';
import type { ReplyBudget } from '../../src/runtime/actor/reply-budget.ts';
import type { GrpcCredentials } from '../../src/runtime/ports/grpc-port.ts';
import type { EtcdFailure } from '../../src/store/etcd/failure.ts';
import { headerOf } from '../../src/store/etcd/header.ts';
import type { ResponseHeader } from '../../src/store/etcd/messages.ts';
import { isPod, podMethodRefusal, podRange, podRequest, type RequestStep } from '../../src/store/etcd/pod-view.ts';
import type { StoreCall } from '../../src/store/etcd/store-call.ts';
import type { Revision } from '../../src/store/mvcc/key-value.ts';
import type { WatchItem, WatchRequest } from '../../src/store/protocol/store.ts';
import type { StoreReply, StoreRequest } from '../../src/store/replica/store-request.ts';
import type { StoreAccess } from './store-access.ts';

type OnReply = (reply: StoreReply | EtcdFailure) => readonly Effect[];

export class StoreView {
  readonly #store: StoreAccess;
  readonly #call: number;
  readonly #isPod: boolean;

  constructor(store: StoreAccess, call: number, { groups }: GrpcCredentials) {
    this.#call = call;
    this.#store = store;
    this.#isPod = isPod(groups);
  }

  get budget(): ReplyBudget {
    return this.#store.budget;
  }

  /** Returns why the client cannot call this method, or null. */
  refusalOf(method: string): EtcdFailure | null {
    return this.#isPod ? podMethodRefusal(method) : null;
  }

  /** Returns the header of a reply at a revision, by default at the latest one that this server knows. */
  header(revision: Revision = this.#store.revision): ResponseHeader {
    this.#store.noteRevision(revision);
    return headerOf(this.#store.identity, revision);
  }

  /** Sends a request. `onReply` gets the reply, which is not `failed`, or the error. A refusal comes at once. */
  ask(request: StoreRequest, onReply: OnReply): readonly Effect[] {
    return this.#isPod ? this.#follow(podRequest(request), onReply) : [this.#store.ask(request, onReply)];
  }

  /**
   * Like `ask`, for a request whose reply goes to the client. The store refuses it without effect if the reply is
   * large, and it is sent again when the budget has room. The caller releases that room.
   */
  askWithinBudget(request: StoreRequest, onReply: OnReply, replyBytesMax = smallReplyBytes): readonly Effect[] {
    if (request.type !== 'range' && request.type !== 'transaction') return this.ask(request, onReply);
    return this.ask({ replyBytesMax, ...request }, (reply) => {
      if (reply.type !== 'failure' || reply.replyBytes === undefined) return onReply(reply);
      const bytes = Math.ceil(reply.replyBytes * replyMargin);
      return [
        ...this.budget.releaseAll(this.#call),
        ...this.budget.reserve(this.#call, bytes, () => this.askWithinBudget(request, onReply, bytes)),
      ];
    });
  }

  /** Carries out a call. `onReply` receives the bytes of the reply or an error. */
  carryOut(call: StoreCall, onReply: (response: Uint8Array | EtcdFailure) => readonly Effect[]): readonly Effect[] {
    return this.askWithinBudget(call.request, (reply) => {
      const response =
        reply.type === 'failure'
          ? (call.rescue?.(reply, this.header()) ?? reply)
          : call.toResponse(reply, this.#store.identity);
      return 'request' in response ? this.carryOut(response, onReply) : onReply(response);
    });
  }

  watch(
    { options, ...request }: WatchRequest,
    credit: number,
    readerOf: (id: number) => StreamReader<WatchItem>,
  ): SubscribeEffect {
    const range = this.#isPod ? podRange(options.range) : options.range;
    return this.#store.subscribe('watch', { options: { ...options, range }, ...request }, credit, readerOf);
  }

  /** Ends a watch. Does nothing if there is none, or if it has ended. */
  unwatch(subscription: number | null): readonly Effect[] {
    if (subscription === null || !this.#store.exchanges.close(subscription)) return [];
    return [{ type: 'unsubscribe', id: subscription }];
  }

  #follow(step: RequestStep, onReply: OnReply): readonly Effect[] {
    if (!('request' in step)) return onReply(step);
    return [this.#store.ask(step.request, (reply) => this.#follow(step.next(reply), onReply))];
  }
}
