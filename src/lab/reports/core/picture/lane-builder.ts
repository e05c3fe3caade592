/**
 * Collects lanes for the timeline chart of a run. A lane is one horizontal row that shows the state of something over
 * time: an API server, the load balancer, an elected role, a lock, a workload, or a pod or node with faults. A state's
 * `look` selects its colour. `RecordingBuilder` has the lanes of masters and clients.
 */

import type { KubernetesObject } from '../../../../kubernetes/api/kubernetes-object.ts';
import { listText } from '../format.ts';
import { rounded } from '../statistics.ts';
import { type Lane, type LaneState, laneTypes, type Outage } from './recording.ts';

/** The picture has the locks and workloads that changed most often, of the first ones that it has seen. */
const lanesShown: Partial<Record<Lane['type'], number>> = { lock: 12, workload: 4 };
/** The lane of a lock ends after this many changes. */
const holdsMax = 20_000;
const lanesMax = 200;

export class LaneBuilder {
  readonly #lanes = new Map<string, Omit<Lane, 'states'> & { states: LaneState[] }>();
  readonly #locks = new Set<string>();
  #showsApiServers = false;

  /** API servers need lanes only if those of their masters do not tell their states. */
  showApiServers(): void {
    this.#showsApiServers = true;
  }

  noteApiServer(master: string, atMs: number, outage: Outage | null, version: string | null): void {
    this.#note('apiserver', `API of ${master}`, {
      atMs,
      look: outage ?? 'running',
      text: outage ?? version ?? 'running',
    });
  }

  /** `down` are the masters that the balancer does not use, of `count`. */
  noteBalancer(atMs: number, down: readonly string[], count: number): void {
    const short = `${count - down.length}/${count}`;
    const text = down.length === 0 ? `uses all ${count}` : `without ${down.join(', ')}`;
    this.#note('balancer', 'load balancer', { atMs, look: lookOf(count - down.length, count), text, short });
  }

  /** A holder with an outage keeps the others waiting until its lease ends. */
  noteRole(role: string, atMs: number, holder: string | null, outage: Outage | null): void {
    if (holder === null || outage === 'absent') return this.#note('role', role, { atMs, look: 'down', text: 'nobody' });
    const text = outage === null ? holder : `${holder}, ${outage}`;
    this.#note('role', role, { atMs, look: outage ?? 'leader', text, short: outage ?? holder.replace('master-', 'm') });
  }

  /** Takes all who believe that they hold a lock, a leadership or a Lease. Its first holder adds its lane. */
  noteHolders(title: string, atMs: number, holders: readonly string[]): void {
    const free = { look: 'free', text: 'nobody' } as const;
    const count = this.#lanes.get(title)?.states.length ?? 0;
    if (count >= holdsMax) return this.#note('lock', title, { atMs, look: 'absent', text: 'not recorded' });
    if (holders.length === 0) return count === 0 ? undefined : this.#note('lock', title, { atMs, ...free });
    if (count === 0 && !this.#makeRoomForLock()) return;
    this.#locks.add(title);
    if (count === 0 && atMs > 0) this.#note('lock', title, { atMs: 0, ...free });
    const look = holders.length === 1 ? 'held' : 'contested';
    this.#note('lock', title, {
      atMs,
      look,
      text: listText(holders),
      ...(look === 'contested' && { short: `${holders.length} holders` }),
    });
  }

  /** Takes a Deployment, a StatefulSet or a DaemonSet. The numbers are those that kubectl shows. */
  noteWorkload(atMs: number, { kind, metadata, spec, status }: KubernetesObject, isDeleted: boolean): void {
    const name = `pods of ${metadata.namespace === 'default' ? '' : `${metadata.namespace}/`}${metadata.name}`;
    const ready = status?.readyReplicas ?? status?.numberReady ?? 0;
    const wanted = spec?.replicas ?? status?.desiredNumberScheduled ?? 0;
    const look = isDeleted ? 'absent' : lookOf(ready, wanted);
    this.#note(
      'workload',
      name,
      { atMs, look, text: `${ready} of ${wanted} ready`, short: `${ready}/${wanted}` },
      `${kind} ${name}`,
    );
  }

  /** Takes the faults that a pod or a node has from now on, or null if it is gone. Its first fault adds its lane. */
  noteTarget(name: string, atMs: number, faults: readonly string[] | null): void {
    if (faults === null) return this.#note('target', name, { atMs, look: 'absent', text: 'deleted' });
    if (faults.length === 0 && !this.#lanes.has(name)) return;
    const healthy = { look: 'running', text: 'no fault' } as const;
    if (!this.#lanes.has(name)) this.#note('target', name, { atMs: 0, ...healthy });
    const look = faults.includes('kill') ? 'down' : faults.includes('pause') ? 'paused' : 'degraded';
    this.#note('target', name, faults.length === 0 ? { atMs, ...healthy } : { atMs, look, text: faults.join(', ') });
  }

  /** Keeps the states that `since` returns, and forgets the lanes of what is gone. */
  trim(since: (states: readonly LaneState[]) => LaneState[]): void {
    for (const [key, lane] of this.#lanes) {
      lane.states = since(lane.states);
      if (lane.states.every(({ look }) => look === 'absent')) this.#lanes.delete(key);
      if (!this.#lanes.has(key)) this.#locks.delete(key);
    }
  }

  shown(): readonly Lane[] {
    return laneTypes.flatMap((type) => {
      const own = [...this.#lanes.values()].filter((lane) => lane.type === type);
      if (type === 'apiserver' && !this.#showsApiServers) return [];
      if (type === 'role') return own.toSorted((one, other) => one.name.localeCompare(other.name));
      const rank = ({ states }: Lane): number => (states.some(isContested) ? Number.MAX_VALUE : states.length);
      const busiest = own.toSorted((one, other) => rank(other) - rank(one));
      const shown = new Set(busiest.slice(0, lanesShown[type]));
      return own.filter((lane) => shown.has(lane));
    });
  }

  /** If there are too many locks, forgets the quietest one that is free and has never had several holders. */
  #makeRoomForLock(): boolean {
    if (this.#locks.size < lanesMax) return true;
    const lanes = [...this.#locks].flatMap((title) => this.#lanes.get(title) ?? []);
    const free = lanes.filter(({ states }) => states.at(-1)?.look === 'free');
    const dull = free
      .toSorted((one, other) => one.states.length - other.states.length)
      .find(({ states }) => !states.some(isContested));
    return dull !== undefined && this.#lanes.delete(dull.name) && this.#locks.delete(dull.name);
  }

  #note(type: Lane['type'], name: string, state: LaneState, key = name): void {
    const isFull = this.#lanes.size - this.#locks.size >= lanesMax;
    const isLeftOut = state.look === 'absent' || ((type === 'workload' || type === 'target') && isFull);
    if (isLeftOut && !this.#lanes.has(key)) return;
    const lane = this.#lanes.get(key) ?? { type, name, states: [] };
    this.#lanes.set(key, lane);
    const last = lane.states.at(-1);
    if (last?.look !== state.look || last.text !== state.text)
      lane.states.push({ ...state, atMs: rounded(state.atMs) });
  }
}

function isContested({ look }: LaneState): boolean {
  return look === 'contested';
}

function lookOf(working: number, wanted: number): LaneState['look'] {
  return working >= wanted ? 'running' : working === 0 ? 'down' : 'degraded';
}
