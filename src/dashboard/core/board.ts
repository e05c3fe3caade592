/**
 * The state of a cluster for the pages of a dashboard, as strings by key; see BoardChange. Each page gets the
 * difference between its texts and the current ones. So nothing waits for a slow page, which skips intermediate states.
 * Pods are only counted for each node.
 */

import { troubleOf } from '../../cli/core/reports.ts';
import type { ClusterStatus, MemberStatus } from '../../cluster/reports/core/cluster-status.ts';
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import type { ClusterView, MasterView, NodeView, Tally } from './messages.ts';

export type BoardTexts = ReadonlyMap<string, string>;

export interface ObjectEvent {
  readonly type: string;
  readonly object: KubeObject;
}

interface PodPlace {
  readonly node: string;
  readonly isReady: boolean;
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
}

interface WithStatus {
  readonly spec?: { readonly nodeName?: string };
  readonly status?: { readonly phase?: string; readonly conditions?: readonly Condition[] };
}

const noPods: Tally = { count: 0, ready: 0 };

export class Board {
  readonly #name: string;
  readonly #texts = new Map<string, string>();
  /** The reason why each node is not Ready. Empty if the node is Ready. */
  readonly #nodes = new Map<string, string>();
  readonly #pods = new Map<string, PodPlace>();
  readonly #podsByNode = new Map<string, Tally>();
  #status: ClusterStatus | null = null;
  /** Whether the watch has reported something since it began. If there are no objects, this is a bookmark. */
  #knowsNodes = false;
  #knowsPods = false;

  /** `name` is the name of the cluster. */
  constructor(name: string) {
    this.#name = name;
  }

  /** Takes a status, which may contain only masters. */
  takeStatus(status: ClusterStatus): void {
    this.#status = status;
    const names = new Set(status.masters.map(({ name }) => `master/${name}`));
    for (const key of this.#texts.keys()) if (key.startsWith('master/') && !names.has(key)) this.#texts.delete(key);
    for (const master of status.masters) {
      this.#texts.set(`master/${master.name}`, JSON.stringify(masterView(master, status.leaders)));
    }
  }

  takeNode({ type, object }: ObjectEvent): void {
    const { name = '' } = object.metadata;
    this.#knowsNodes = true;
    if (type === 'BOOKMARK') return;
    if (type === 'DELETED') {
      this.#nodes.delete(name);
      this.#texts.delete(`node/${name}`);
      return;
    }
    this.#nodes.set(name, troubleOfNode(object as WithStatus));
    this.#writeNode(name);
  }

  takePod({ type, object }: ObjectEvent): void {
    const { name = '', namespace = '' } = object.metadata;
    this.#knowsPods = true;
    if (type === 'BOOKMARK') return;
    const key = `${namespace}/${name}`;
    const { spec, status } = object as WithStatus;
    const hasEnded = status?.phase === 'Succeeded' || status?.phase === 'Failed';
    const before = this.#pods.get(key);
    if (type === 'DELETED' || hasEnded) this.#pods.delete(key);
    else this.#pods.set(key, { node: spec?.nodeName ?? '', isReady: isReady(status?.conditions) });
    const after = this.#pods.get(key);
    if (before?.node === after?.node && before?.isReady === after?.isReady) return;
    if (before !== undefined) this.#count(before, -1);
    if (after !== undefined) this.#count(after, 1);
  }

  /** Returns a copy of the current texts. */
  texts(): BoardTexts {
    const texts = new Map(this.#texts);
    if (this.#status !== null) texts.set('cluster', JSON.stringify(this.#clusterView(this.#status)));
    return texts;
  }

  #count({ node, isReady }: PodPlace, by: 1 | -1): void {
    const { count, ready } = this.#podsByNode.get(node) ?? noPods;
    this.#podsByNode.set(node, { count: count + by, ready: ready + (isReady ? by : 0) });
    if (this.#nodes.has(node)) this.#writeNode(node);
  }

  #writeNode(name: string): void {
    const trouble = this.#nodes.get(name) ?? '';
    const view: NodeView = { ready: trouble === '', trouble, pods: this.#podsByNode.get(name) ?? noPods };
    this.#texts.set(`node/${name}`, JSON.stringify(view));
  }

  #clusterView(status: ClusterStatus): ClusterView {
    const readyNodes = [...this.#nodes.values()].filter((trouble) => trouble === '').length;
    const pods = [...this.#podsByNode.values()];
    const sum = (field: keyof Tally): number => pods.reduce((total, tally) => total + tally[field], 0);
    const { ready, missing, leader, term, notes = [], rollouts = [] } = status;
    return {
      name: this.#name,
      ready,
      missing,
      impaired: status.masters.filter((master) => isImpaired(master, status)).map(({ name }) => name),
      leader,
      term,
      nodes: this.#knowsNodes ? { count: this.#nodes.size, ready: readyNodes } : null,
      pods: this.#knowsPods ? { count: sum('count'), ready: sum('ready') } : null,
      notes,
      rollouts,
    };
  }
}

/** Returns the BoardChange from `before` to `after` as JSON, or null if they are equal. */
export function changeBetween(before: BoardTexts, after: BoardTexts): string | null {
  const set = [...after].filter(([key, text]) => before.get(key) !== text);
  const gone = [...before.keys()].filter((key) => !after.has(key));
  if (set.length + gone.length === 0) return null;
  return `{"set":{${set.map(([key, text]) => `${JSON.stringify(key)}:${text}`).join(',')}},"gone":${JSON.stringify(gone)}}`;
}

/** A link between two followers can be cut while both are ready. */
function isImpaired({ ready, cutOffFrom = [] }: MemberStatus, { masters }: ClusterStatus): boolean {
  const isReadyMaster = (other: string): boolean =>
    masters.some((each) => each.ready && each.name === other.split('/')[0]);
  return !ready || cutOffFrom.some((other) => other === '*' || isReadyMaster(other));
}

function masterView(master: MemberStatus, leaders: ClusterStatus['leaders']): MasterView {
  const trouble = troubleOf(master);
  const all = (state: string): boolean => master.parts.length > 0 && master.parts.every((part) => part.state === state);
  return {
    name: master.name,
    ready: master.ready,
    leads: Object.entries(leaders).flatMap(([role, holder]) => (holder === master.name ? [role] : [])),
    trouble: trouble === '-' ? '' : trouble,
    isPaused: master.parts.some(({ state }) => state === 'paused'),
    isDown: all('down'),
    log: master.log ?? null,
  };
}

function isReady(conditions: readonly Condition[] = []): boolean {
  return conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}

function troubleOfNode({ status }: WithStatus): string {
  if (isReady(status?.conditions)) return '';
  return status?.conditions?.find(({ type }) => type === 'Ready')?.reason ?? 'NotReady';
}
