/**
 * Builds the dashboard's view of each master from the status of a cluster, and decides which of the shown data is
 * stale. A part is one component of a master, such as its store replica or its API server.
 */
import { troubleOf } from '../../../../cli/core/reports.ts';
import type { ClusterStatus, MemberStatus, PartStatus } from '../../../../cluster/reports/core/cluster-status.ts';
import type { ReplicaRole } from '../../../../lab/reports/core/picture/recording.ts';
import { memberOf } from '../../../../runtime/actor/address.ts';
import type { MasterView, PartView, Staleness } from './messages.ts';

/** In the order in which parts are shown. */
const titles: ReadonlyMap<string, string> = new Map([
  ['store', 'store'],
  ['apiserver', 'API server'],
  ['controllers', 'controllers'],
  ['scheduler', 'scheduler'],
  ['gateway', 'gateway'],
  ['etcd', 'etcd API'],
]);

/** `former` is the view of the same master from the previous status, which was read at `formerMs`. */
export function masterView(
  master: MemberStatus,
  status: ClusterStatus,
  former: MasterView | undefined,
  formerMs: number | null,
  role: ReplicaRole | null,
): MasterView {
  const trouble = troubleOf(master);
  const leads = Object.entries(status.leaders).flatMap(([role, holder]) => (holder === master.name ? [role] : []));
  const names = [...titles.keys()];
  const parts = master.parts.toSorted((one, other) => names.indexOf(nameOf(one)) - names.indexOf(nameOf(other)));
  const states = new Set(parts.map(({ state }) => state));
  const stale = staleness(whyMasterIsStale(master, status), former?.stale ?? null, formerMs);
  return {
    name: master.name,
    role: leads.includes('store') ? 'leader' : partOf(master, 'store')?.state === 'running' ? role : null,
    ready: master.ready,
    leads,
    trouble: trouble === '-' ? '' : trouble,
    isPaused: states.has('paused') && !states.has('running'),
    isDown: states.has('down') && states.size === 1,
    parts: parts.map((part): PartView => {
      const name = nameOf(part);
      const { path, state } = part;
      return {
        path,
        title: titles.get(name) ?? name,
        state,
        leads: name in status.leaders ? leads.includes(name) : null,
      };
    }),
    log: master.log ?? former?.log ?? null,
    stale,
  };
}

/** Data that was stale before keeps its time, even if the reason changes. Other data was current at `formerMs`. */
export function staleness(reason: string | null, former: Staleness | null, formerMs: number | null): Staleness | null {
  return reason === null ? null : { reason, sinceMs: former === null ? formerMs : former.sinceMs };
}

/** Returns why no API server has the current nodes and pods, or null if one has. */
export function whyObjectsAreStale(status: ClusterStatus): string | null {
  const servers = status.masters.filter((master) => partOf(master, 'apiserver')?.state === 'running');
  if (servers.length === 0) return 'no API server responds';
  if (status.leader === null) return 'the store has no leader';
  return servers.every((master) => isCutOff(master, status)) ? 'no API server reaches a majority' : null;
}

/**
 * Returns whether a master is not ready, or is cut off from a master that is. Readiness alone is not enough, because
 * the link between two followers can be cut while both are ready.
 */
export function isImpaired({ ready, cutOffFrom = [] }: MemberStatus, { masters }: ClusterStatus): boolean {
  const isReadyMaster = (other: string): boolean => masters.some((each) => each.ready && each.name === memberOf(other));
  return !ready || cutOffFrom.some((other) => other === '*' || isReadyMaster(other));
}

function whyMasterIsStale(master: MemberStatus, status: ClusterStatus): string | null {
  const state = partOf(master, 'store')?.state;
  if (state === undefined) return null;
  if (state === 'down' || state === 'paused') return `its store is ${state}`;
  if (master.log === undefined) return 'its store is not responding';
  return isCutOff(master, status) ? 'it is cut off' : null;
}

/** Returns whether a master is cut off from a leader that has a majority or, if there is none, from a majority. */
function isCutOff(master: MemberStatus, { masters, leader }: ClusterStatus): boolean {
  const replicas = masters.filter((each) => partOf(each, 'store') !== undefined);
  const hasMajority = (one: MemberStatus): boolean =>
    replicas.filter((replica) => reaches(one, replica)).length > replicas.length / 2;
  const leading = masters.find(({ name }) => name === leader);
  return leading !== undefined && hasMajority(leading) ? !reaches(master, leading) : !hasMajority(master);
}

function reaches({ name, cutOffFrom = [] }: MemberStatus, other: MemberStatus): boolean {
  return other.name === name || !cutOffFrom.some((cut) => cut === '*' || memberOf(cut) === other.name);
}

function partOf({ parts }: MemberStatus, name: string): PartStatus | undefined {
  return parts.find((part) => nameOf(part) === name);
}

function nameOf({ path }: PartStatus): string {
  return path.slice(path.indexOf('/') + 1);
}
