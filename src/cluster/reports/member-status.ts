/**
 * Builds the status of one member (a master or a node) for status.ts, from what its threads and the store have
 * reported. A part is one actor of the member.
 */
import { memberOf } from '../../runtime/actor/address.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import { actorsOf, type ThreadDesign } from '../../runtime/fabric/topology.ts';
import type { disturbedLinks } from '../../runtime/host/faults/disturbed-links.ts';
import type { HostReport } from '../../runtime/host/host-report.ts';
import { leaderAmong } from '../../store/replica/member-plan.ts';
import type { StoreStatus } from '../../store/replica/store-request.ts';
import type { LogPositions, MemberStatus, PartStatus, ThreadStatus } from './core/cluster-status.ts';

type NamedStore = StoreStatus & { readonly name: string };
type ActorReports = ReadonlyMap<string, HostReport['actors'][number]>;

export interface MemberReports {
  readonly fabric: Fabric;
  readonly designs: readonly ThreadDesign[];
  /** By the name of the thread. Null if it has not replied. */
  readonly reports: ReadonlyMap<string, HostReport | null>;
  readonly stores: readonly NamedStore[];
  readonly links: ReturnType<typeof disturbedLinks>;
  readonly masters: readonly string[];
}

/** A member counts as slow if requests wait this long on average. */
const slowMs = 20;

/** Returns a function that describes a member. `trouble` is why it does not serve although its parts may run. */
export function memberStatuses(sources: MemberReports): (name: string, trouble: string | null) => MemberStatus {
  const { fabric, designs, reports, stores, links, masters } = sources;
  const leader = leaderAmong(stores);
  const actors = new Map([...reports.values()].flatMap((each) => each?.actors ?? []).map((each) => [each.path, each]));
  return (name, trouble) => {
    const own = designs.flatMap((design) => ownPart(design, name));
    const threads = own.map(({ name: thread }) => threadStatus(fabric, thread, reports.get(thread) ?? null));
    const parts = own.flatMap((design) => partStatuses(fabric, design, reports.get(design.name) ?? null, actors));
    const areRunning = parts.every(({ state }) => state === 'running');
    const { cutOffFrom = [], disturbedWith = [] } = links.get(name) ?? {};
    const log = logOf(stores, name);
    const waitMs = waitOf(own, reports);
    const isAlone = masters.includes(name) && name !== leader?.name && isCutOff(cutOffFrom, leader?.name);
    return {
      name,
      ready: trouble === null && areRunning && !isAlone,
      trouble: areRunning ? trouble : null,
      ...(cutOffFrom.length === 0 ? {} : { cutOffFrom }),
      ...(disturbedWith.length === 0 ? {} : { disturbedWith }),
      ...(waitMs === null ? {} : { waitMs }),
      ...(log === undefined ? {} : { log }),
      parts,
      threads,
    };
  };
}

function threadStatus(fabric: Fabric, name: string, report: HostReport | null): ThreadStatus {
  if (report !== null) return { name, state: 'running' };
  if (fabric.isPaused(name)) return { name, state: 'paused' };
  return { name, state: fabric.threads().includes(name) ? 'silent' : 'down' };
}

function partStatuses(
  fabric: Fabric,
  design: ThreadDesign,
  report: HostReport | null,
  actors: ActorReports,
): PartStatus[] {
  const { state } = threadStatus(fabric, design.name, report);
  return design.actors.map(({ path }) => {
    if (report === null) return { path, state, incarnation: 0, waiting: 0 };
    const actor = actors.get(path);
    if (actor === undefined) return { path, state: 'down', incarnation: 0, waiting: 0 };
    const { status, incarnation, waiting } = actor;
    return { path, state: status === 'running' ? 'running' : 'paused', incarnation, waiting };
  });
}

function logOf(stores: readonly NamedStore[], master: string): LogPositions | undefined {
  const store = stores.find(({ name }) => name === master);
  return store === undefined ? undefined : { committed: store.commit, applied: store.applied, last: store.lastIndex };
}

/** True even if only the replica of the store is cut off. */
function isCutOff(others: readonly string[], leader: string | undefined): boolean {
  return others.some((other) => other === '*' || memberOf(other) === leader);
}

/** Returns how long requests wait on average at the slowest of some threads. Null if none of them is slow. */
export function waitOf(
  designs: readonly ThreadDesign[],
  reports: ReadonlyMap<string, HostReport | null>,
): number | null {
  const waitMs = Math.round(Math.max(0, ...designs.map(({ name }) => reports.get(name)?.waitMs ?? 0)));
  return waitMs < slowMs ? null : waitMs;
}

/** Returns the thread with only the actors of one member, or nothing if the thread has none of them. */
export function ownPart(design: ThreadDesign, member: string): readonly ThreadDesign[] {
  const actors = actorsOf(design, member);
  return actors.length === 0 ? [] : [{ ...design, actors }];
}
