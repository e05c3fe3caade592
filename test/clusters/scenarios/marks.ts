/**
 * Finds the marks of a simulated cluster in its events and messages. It sends nothing, so it does not change the run.
 */
import type { ClusterEvent } from '../../../src/cluster/events.ts';
import type { ApiRequest, ResourceRequest } from '../../../src/kubernetes/protocol/apiserver.ts';
import { raftMessageOf } from '../../../src/lab/engine/core/flood.ts';
import { rareMessage } from '../../../src/lab/fuzz/core/rare-situations.ts';
import { operation } from '../../../src/runtime/host/delivery/envelope.ts';
import type { SentMessage } from '../../../src/runtime/host/inspector.ts';
import type { Message } from '../../../src/store/raft/message.ts';
import { Tally } from './tally.ts';

const decoder = new TextDecoder();

export class ClusterMarks {
  readonly reached = new Tally();
  #leader = { name: '', term: 0 };
  /** The last leader that gave up its role, as it does before it is removed. */
  #resigned = '';
  /** The masters whose store is dead. */
  readonly #killed = new Set<string>();
  /** Requests to API servers without a reply, by the asking thread and its number for them. */
  readonly #requests = new Map<string, ResourceRequest>();
  /** Whether the last eviction of each pod was accepted, since a node was cordoned. */
  readonly #evictions = new Map<string, boolean>();

  /** `masters` are those that the cluster has at the time of the event. */
  takeEvent(event: ClusterEvent, masters: readonly string[]): void {
    this.reached.add(event.type);
    const member = 'name' in event ? event.name.replace(/\/store$/, '') : '';
    if (event.type === 'restarted') this.#killed.delete(member);
    if (event.type === 'masterRemoved' && member === this.#resigned) this.reached.add('leader removed');
    if (event.type !== 'killed' || !masters.includes(member) || this.#killed.has(member)) return;
    this.#killed.add(member);
    if (member === this.#leader.name) this.reached.add('leader killed');
    const dead = masters.filter((master) => this.#killed.has(master));
    if (dead.length > masters.length / 2) this.reached.add('majority killed');
  }

  takeMessage({ envelope, thread, peer }: SentMessage): void {
    const raft = raftMessageOf(envelope);
    if (raft !== null) this.#takeRaftMessage(raft);
    const rare = rareMessage(envelope, raft);
    if (rare !== null) this.reached.add(rare);
    if (envelope[0] === operation.reply) this.#takeReply(`${peer} ${envelope[1]}`, envelope[2]);
    if (envelope[0] !== operation.ask || envelope[6].type !== 'call') return;
    const request = envelope[6].request as ApiRequest;
    if (request.type === 'resource') this.#requests.set(`${thread} ${envelope[4]}`, request);
  }

  #takeRaftMessage({ type, from, term }: Message): void {
    if (type === 'append' && term > this.#leader.term) this.#leader = { name: `master-${from - 1}`, term };
    if (type === 'timeoutNow') this.#resigned = `master-${from - 1}`;
  }

  #takeReply(ask: string, reply: unknown): void {
    const { status, error } = (reply ?? {}) as { status?: unknown; error?: { code: string } };
    if (error !== undefined) this.reached.add(error.code);
    if (typeof status !== 'number') return;
    if (status >= 500) this.reached.add(`status ${status}`);
    const request = this.#requests.get(ask);
    this.#requests.delete(ask);
    if (request?.subresource === 'eviction') this.#evictions.set(request.name, status < 300);
    if (request !== undefined && status < 300) this.#takeAccepted(request);
  }

  #takeAccepted({ verb, resource, subresource, userAgent, body }: ResourceRequest): void {
    if (subresource === 'eviction') this.reached.add('evicted by request');
    if (verb === 'create' && resource === 'volumeattachments') this.reached.add('disk attachment requested');
    if (verb === 'delete' && resource === 'pods' && userAgent.includes('node-controller'))
      this.reached.add('evicted by the node controller');
    if (verb !== 'patch' || subresource !== '') return;
    const patch = decoder.decode(body?.bytes);
    if (patch.includes('"template":')) this.reached.add(`rolled ${resource}`);
    if (!patch.includes('"unschedulable":')) return;
    const areAllEvicted = this.#evictions.size > 0 && [...this.#evictions.values()].every(Boolean);
    if (areAllEvicted && patch.includes('"unschedulable":null')) this.reached.add('drained');
    this.#evictions.clear();
  }
}
