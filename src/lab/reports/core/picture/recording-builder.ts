/**
 * Builds the `Recording` that the timeline chart of a run shows, from the roles, faults, messages and client operations
 * that `RunRecorder` reports. It keeps a bounded number of messages and operations.
 */

import { type FaultRule, isCut } from '../../../../runtime/host/faults/link-faults.ts';
import { addTo, countUpTo } from '../../../common/core/collections.ts';
import { rounded } from '../statistics.ts';
import { LaneBuilder } from './lane-builder.ts';
import type {
  ClientOperation,
  FaultArea,
  LinkState,
  MasterRole,
  MasterState,
  Outage,
  Recording,
  StoreMessage,
} from './recording.ts';

/** Later messages, operations and positions of logs are left out. Roles and faults are always kept. */
const itemsMax = 200_000;
const clientsMax = 12;
/** Positions of a log are kept at most this often. */
const logEveryMs = 5;

export class RecordingBuilder {
  readonly lanes = new LaneBuilder();
  readonly #masters = new Map<string, MasterState[]>();
  readonly #clients = new Map<string, ClientOperation[]>();
  #faults: FaultArea[] = [];
  #links: LinkState[] = [];
  readonly #messages: StoreMessage[] = [];
  /** The role that each master has when it is not paused. */
  readonly #roles = new Map<string, MasterRole>();
  readonly #outages = new Map<string, Outage>();
  #items = 0;
  #fromMs = 0;

  /** Takes what the replica of a master knows about itself. Its last reports can arrive after its death. */
  noteReplica(master: string, reported: MasterState): void {
    const outage = this.#outages.get(master);
    if (outage === 'down' || outage === 'absent') return;
    const state = outage === undefined ? reported : { ...reported, role: outage };
    const states = this.#statesOf(master);
    const last = states.at(-1);
    this.#roles.set(master, reported.role);
    if (last?.role !== state.role || last.term !== state.term) return void states.push({ ...last, ...state });
    if (state.lastIndex === undefined) return;
    if ((last.lastIndex === state.lastIndex && last.commit === state.commit) || !this.#hasRoom()) return;
    const before = states.at(-2);
    const isSoon = before?.role === last.role && before.term === last.term && state.atMs - before.atMs < logEveryMs;
    states[states.length - Number(isSoon)] = state;
  }

  /** Takes the ends of a log. The role stays as it is. */
  noteLog(master: string, atMs: number, lastIndex: number, commit: number): void {
    const states = this.#masters.get(master) ?? [];
    const last = states.at(-1);
    if (last === undefined || (last.lastIndex === lastIndex && last.commit === commit)) return;
    states.push({ ...last, atMs: rounded(atMs), lastIndex, commit });
  }

  /** Takes the state of a master as seen from outside. `first` is the role with which it starts. */
  noteOutage(master: string, atMs: number, outage: Outage | null, first: MasterRole = 'follower'): void {
    const states = this.#statesOf(master);
    if (outage === null) this.#outages.delete(master);
    else this.#outages.set(master, outage);
    if (outage === 'down') this.#roles.delete(master);
    const role = outage ?? this.#roles.get(master) ?? first;
    if (role !== states.at(-1)?.role) states.push({ term: 0, ...states.at(-1), atMs, role });
  }

  noteMessage(atMs: number, from: string, to: string, carries: StoreMessage[3]): void {
    const names = [...this.#masters.keys()];
    const sender = names.indexOf(from);
    const receiver = names.indexOf(to);
    if (sender >= 0 && receiver >= 0 && this.#hasRoom())
      this.#messages.push([rounded(atMs), sender, receiver, carries]);
  }

  /** Clients beyond the first ones share a lane. */
  noteOperation(client: string, operation: ClientOperation): void {
    const name = this.#clients.has(client) || this.#clients.size < clientsMax ? client : 'other clients';
    const times = { atMs: rounded(operation.atMs), untilMs: rounded(operation.untilMs) };
    if (this.#hasRoom()) addTo(this.#clients, name, { ...operation, ...times });
  }

  /** Takes a call of a workload. A success that its requests already show would only hide them. */
  noteWorkloadCall(client: string, operation: ClientOperation): void {
    const last = this.#clients.get(client)?.at(-1);
    const isShown = last?.result === 'done' && !last.isCounted && last.atMs >= rounded(operation.atMs);
    if (operation.result !== 'done' || !isShown) this.noteOperation(client, { isCounted: true, ...operation });
  }

  /** Takes the rules that hold for links from now on. */
  noteRules(atMs: number, rules: readonly FaultRule[]): void {
    const stores = [...this.#masters.keys()].map((name) => `${name}/store`);
    const pairs = stores.flatMap((_, from) => stores.map((_other, to) => [from, to] as const));
    const isAmong = (some: readonly FaultRule[], [from, to]: readonly [number, number]): boolean =>
      isCut(some, stores[from] ?? '', stores[to] ?? '');
    const cutting = rules.map((rule) => ({ ...rule, drop: 1 }));
    const cut = pairs.filter((pair) => isAmong(rules, pair));
    this.#links.push({ atMs, cut, disturbed: pairs.filter((pair) => isAmong(cutting, pair) && !cut.includes(pair)) });
  }

  beginFault(atMs: number, text: string, members: readonly string[]): void {
    this.#faults.push({ atMs, untilMs: Infinity, text, members });
  }

  /** Ends the oldest open fault whose text passes a test. */
  endFault(atMs: number, isMeant: (text: string) => boolean): void {
    const index = this.#faults.findIndex(({ untilMs, text }) => untilMs === Infinity && isMeant(text));
    const fault = this.#faults[index];
    if (fault !== undefined) this.#faults[index] = { ...fault, untilMs: atMs };
  }

  /** Forgets the roles, links and faults that were over at a time. Recordings then begin there. */
  forgetBefore(atMs: number): void {
    if (atMs <= this.#fromMs) return;
    this.#fromMs = atMs;
    const since = <State extends { readonly atMs: number }>(states: readonly State[]): State[] =>
      states.slice(Math.max(0, countUpTo(states, atMs, (state) => state.atMs) - 1));
    for (const [master, states] of this.#masters) this.#masters.set(master, since(states));
    this.lanes.trim(since);
    this.#links = since(this.#links);
    this.#faults = this.#faults.filter(({ untilMs }) => untilMs > atMs);
  }

  /** `sites` has the members of each site. */
  recording(endMs: number, sites: ReadonlyMap<string, readonly string[]> = new Map()): Recording {
    const places = new Map([...sites].flatMap(([site, members]) => members.map((name) => [name, { site }] as const)));
    const clients = Array.from(this.#clients, ([name, operations]) => ({ name, operations }));
    return {
      ...(this.#fromMs > 0 && { fromMs: this.#fromMs }),
      lastedMs: Math.max(1, endMs),
      masters: Array.from(this.#masters, ([name, states]) => ({ name, ...places.get(name), states })),
      lanes: this.lanes.shown(),
      clients: clients.toSorted((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true })),
      faults: this.#faults.map((fault) => ({ ...fault, untilMs: Math.min(fault.untilMs, endMs) })),
      links: this.#links,
      messages: this.#messages,
    };
  }

  #statesOf(master: string): MasterState[] {
    const states = this.#masters.get(master) ?? [];
    this.#masters.set(master, states);
    return states;
  }

  #hasRoom(): boolean {
    this.#items += 1;
    return this.#items <= itemsMax;
  }
}
