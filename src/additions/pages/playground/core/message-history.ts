/**
 * Keeps the latest Raft messages of the playground's simulated cluster for its list of messages. It also keeps those of
 * the last election, which is over too quickly to be watched.
 */
import { raftMessageOf } from '../../../../lab/engine/core/flood.ts';
import type { Body } from '../../../../runtime/actor/protocol.ts';
import { operation } from '../../../../runtime/host/delivery/envelope.ts';
import { type FaultRule, isCut } from '../../../../runtime/host/faults/link-faults.ts';
import type { SentMessage } from '../../../../runtime/host/inspector.ts';
import { isElectionMessage, type MessageView, messageView, type ObservedMessage } from './message-view.ts';

export interface MessagesView {
  /** The messages that were sent in the user's last single step, as long as the simulation stays paused after it. */
  readonly stepped: readonly MessageView[];
  /** The Raft messages before those, the newest first. */
  readonly earlier: readonly MessageView[];
  /** The pre-votes and votes for the term of the latest leader, in the order in which they were sent. */
  readonly election: readonly MessageView[];
}

const messagesKept = 40;
const requestsKept = 1_000;

export class MessageHistory {
  readonly #rules: () => readonly FaultRule[];
  readonly #subscriptions: ReadonlyMap<string, SentMessage>;
  readonly #recent: ObservedMessage[] = [];
  readonly #votes: ObservedMessage[] = [];
  #election: ObservedMessage[] = [];
  #electedTerm = 0;
  readonly #views = new WeakMap<ObservedMessage, MessageView>();
  /**
   * The bodies of the latest requests between actors, by thread and request id. They are needed to describe the
   * replies.
   */
  readonly #requests = new Map<string, Body>();

  constructor(rules: () => readonly FaultRule[], subscriptions: ReadonlyMap<string, SentMessage>) {
    this.#rules = rules;
    this.#subscriptions = subscriptions;
  }

  take(sent: SentMessage): void {
    const { envelope, thread } = sent;
    if (envelope[0] === operation.ask) this.#requests.set(`${thread} ${envelope[4]}`, envelope[6]);
    if (this.#requests.size > requestsKept) this.#requests.delete(this.#requests.keys().next().value ?? '');
    const raft = raftMessageOf(envelope);
    if (raft === null) return;
    const observed = this.#observe(sent);
    keep(this.#recent, observed);
    if (raft.type === 'voteReply' && raft.term === this.#electedTerm) keep(this.#election, observed);
    else if (isElectionMessage(raft)) keep(this.#votes, observed);
    else if (raft.type === 'append' && raft.term > this.#electedTerm) {
      this.#electedTerm = raft.term;
      this.#election = this.#votes.splice(0).filter((vote) => raftMessageOf(vote.sent.envelope)?.term === raft.term);
    }
  }

  view(stepped: readonly SentMessage[]): MessagesView {
    const earlier = this.#recent.filter(({ sent }) => !stepped.includes(sent));
    return {
      stepped: stepped.map((sent) => messageView(this.#observe(sent))),
      earlier: earlier.map((message) => this.#viewOf(message)).reverse(),
      election: this.#election.map((message) => this.#viewOf(message)),
    };
  }

  #viewOf(message: ObservedMessage): MessageView {
    const view = this.#views.get(message) ?? messageView(message);
    this.#views.set(message, view);
    return view;
  }

  #observe(sent: SentMessage): ObservedMessage {
    return { sent, request: this.#requestOf(sent), isCut: isCut(this.#rules(), sent.from, sent.to) };
  }

  #requestOf({ envelope, peer }: SentMessage): Body | null {
    if (envelope[0] === operation.reply) return this.#requests.get(`${peer} ${envelope[1]}`) ?? null;
    if (envelope[0] !== operation.item) return null;
    const opening = this.#subscriptions.get(`${peer} ${envelope[1]}`)?.envelope;
    return opening?.[0] === operation.subscribe ? opening[6] : null;
  }
}

function keep(messages: ObservedMessage[], message: ObservedMessage): void {
  if (messages.push(message) > messagesKept) messages.shift();
}
