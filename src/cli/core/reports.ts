/**
 * Formats the output of `threemaster list` and `threemaster status` as text. `--output json` prints the same facts for
 * programs.
 */
import { alignedColumns } from '../../base/aligned-columns.ts';
import type {
  ClusterStatus,
  MachineStatus,
  MemberStatus,
  PartStatus,
} from '../../cluster/reports/core/cluster-status.ts';

const namesMax = 4;
/** The JSON has all problems and commands. */
const problemsMax = 10;

/** `crashed` means that the process ended without a final report. */
export type ClusterState = 'starting' | 'running' | 'stopped' | 'crashed';

/** A cluster of this user on this machine. */
export interface ClusterSummary {
  readonly name: string;
  readonly state: ClusterState;
  readonly masters: number;
  readonly nodes: number;
  /** Null if the cluster does not run. */
  readonly pid: number | null;
  readonly url: string | null;
  readonly kubeconfig: string | null;
  /** How clients of etcd reach the store; null: they do not. */
  readonly etcd: {
    readonly endpoints: readonly string[];
    readonly caFile: string;
    readonly certFile: string;
    readonly keyFile: string;
  } | null;
  /** Null if the data is lost when the process ends. */
  readonly dataDirectory: string | null;
}

export interface NamedStatus extends ClusterSummary {
  readonly status: ClusterStatus;
}

/** `command`: how people type the command `threemaster` here. */
export function listReport(clusters: readonly ClusterSummary[], command: string): string {
  if (clusters.length === 0) return `no clusters; start one with: ${command} start --detach`;
  const rows = clusters.map(({ name, state, masters, nodes, url }) => [
    name,
    state,
    String(masters),
    String(nodes),
    url ?? '-',
  ]);
  return alignedColumns([['NAME', 'STATE', 'MASTERS', 'NODES', 'URL'], ...rows]);
}

export const fakePodsText = 'fake; to run real programs, start with --runtime worker, process or containers';

export function statusReport({ name, url, kubeconfig, status }: NamedStatus): string {
  const { leaders, term, commitIndex, revision, masters, nodes, machines = [], notes, deadLetters } = status;
  const members = [...masters, ...nodes].map((member) => [
    member.name,
    member.ready ? 'ready' : 'not ready',
    rolesOf(member, leaders),
    troubleOf(member),
  ]);
  return [
    `cluster ${name}: ${readinessOf(status)}`,
    `  address     ${url ?? '-'}`,
    `  kubeconfig  ${kubeconfig ?? '-'}`,
    `  store       ${storeText(status)}, term ${term}, commit index ${commitIndex}, revision ${revision}`,
    ...(status.simulatesPods === true ? [`  pods        ${fakePodsText}`] : []),
    ...(deadLetters === 0
      ? []
      : [
          `  messages    ${deadLetters} dead letter${deadLetters === 1 ? '' : 's'}; see: threemaster actors --name ${name}`,
        ]),
    '',
    alignedColumns([['MEMBER', 'STATE', 'LEADS', 'PROBLEMS'], ...members]),
    ...machinesText(machines),
    ...remediesText(name, status),
    ...notes.flatMap((note) => ['', note]),
  ].join('\n');
}

/** Returns whether the cluster is ready, and none of its members is down or in trouble, not even on purpose. */
export function isHealthy(status: ClusterStatus): boolean {
  return status.ready && degradationsOf(status).length === 0;
}

export function readinessOf(status: ClusterStatus): string {
  if (!status.ready) return `not ready, ${status.missing ?? 'no reason given'}`;
  const [first, ...others] = degradationsOf(status);
  if (first === undefined) return 'ready';
  return `degraded, ${first}${others.length === 0 ? '' : ` (and ${others.length} more)`}`;
}

function degradationsOf({ problems, masters, nodes }: ClusterStatus): readonly string[] {
  if (problems.length > 0) return problems.map(({ description }) => description);
  return [...masters, ...nodes].filter(({ ready }) => !ready).map((member) => `${member.name}: ${troubleOf(member)}`);
}

/** Returns a line for each problem, with the commands that solve it in the cluster `name`. */
function remediesText(name: string, { problems }: ClusterStatus): readonly string[] {
  const lines = problems.map(({ description, remedy, commands }) => {
    const [first, ...others] = commands;
    const command = first === undefined ? '.' : `: threemaster ${first} --name ${name}`;
    const more = others.length === 0 ? '' : ` (and ${others.length} more, which --output json lists)`;
    return `${description}. ${remedy}${command}${more}`;
  });
  const hidden = lines.length - problemsMax;
  const more = hidden > 0 ? [`and ${hidden} more, which --output json lists`] : [];
  return lines.length === 0 ? [] : ['', ...lines.slice(0, problemsMax), ...more];
}

function machinesText(machines: readonly MachineStatus[]): readonly string[] {
  if (machines.length === 0) return [];
  const rows = machines.map(({ address, nodes, readyNodes }) => [address, `${readyNodes} of ${nodes}`]);
  return ['', alignedColumns([['MACHINE', 'READY NODES'], ...rows])];
}

/** Returns what leads the store, or where it is. */
export function storeText({ leader, etcdServers }: Pick<ClusterStatus, 'leader' | 'etcdServers'>): string {
  return etcdServers === undefined ? `leader ${leader ?? 'none'}` : `etcd at ${etcdServers.join(', ')}`;
}

/** Returns the text about a cluster that does not run. `command`: see `listReport`. */
export function absenceReport({ name, state, dataDirectory }: ClusterSummary, command: string): string {
  if (state === 'starting') {
    return `cluster ${name} is still starting; if that takes too long, end it with: ${command} stop --name ${name}`;
  }
  if (state === 'stopped') {
    const kept = dataDirectory === null ? '' : ` (its data is in ${dataDirectory})`;
    return `cluster ${name} is stopped${kept}; start it with: ${command} start --name ${name}`;
  }
  return `cluster ${name} has crashed: its process is gone; start it again, or delete it with: ${command} delete --name ${name}`;
}

/** Returns the roles that a member holds, or a dash. */
export function rolesOf({ name }: MemberStatus, leaders: ClusterStatus['leaders']): string {
  const held = Object.entries(leaders).flatMap(([role, holder]) => (holder === name ? [role] : []));
  return held.length === 0 ? '-' : held.join(', ');
}

/** Returns the problems of a member, or a dash. There is at least one if the member is not ready. */
export function troubleOf({ parts, trouble, waitMs, cutOffFrom = [], disturbedWith = [] }: MemberStatus): string {
  const all = [
    ...partTroubles(parts),
    ...(trouble === null ? [] : [trouble]),
    ...(waitMs === undefined ? [] : [`slow: requests wait ${waitMs} ms`]),
    ...(cutOffFrom.length === 0 ? [] : [`cut off from ${othersText(cutOffFrom)}`]),
    ...(disturbedWith.length === 0 ? [] : [`disturbed links with ${othersText(disturbedWith)}`]),
  ];
  return all.length === 0 ? '-' : all.join(', ');
}

function partTroubles(parts: readonly PartStatus[]): readonly string[] {
  const troubled = parts.filter(({ state }) => state !== 'running');
  const states = new Set(troubled.map(({ state }) => state));
  if (troubled.length === parts.length && states.size === 1) return [...states];
  return troubled.map(({ path, state }) => `${path} ${state}`);
}

/** Returns a few names, or the number if there are many. */
function othersText(names: readonly string[]): string {
  if (names.includes('*')) return 'all others';
  return names.length > namesMax ? `${names.length} others` : names.join(' and ');
}
