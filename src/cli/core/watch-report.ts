/** The report of `threemaster status --watch`: masters with their logs, nodes with problems, and rollouts. */
import { alignedColumns } from '../../base/aligned-columns.ts';
import type { ClusterStatus, MemberStatus } from '../../cluster/reports/core/cluster-status.ts';
import { readinessOf, rolesOf, storeText, troubleOf } from './reports.ts';

const troubledNodesMax = 10;

const colors = { red: '\u001B[31m', green: '\u001B[32m', end: '\u001B[39m' } as const;

export function watchReport(name: string, status: ClusterStatus): string {
  const { leaders, term, revision, masters, nodes, notes, rollouts = [] } = status;
  const rows = masters.map((member) => [
    member.name,
    member.ready ? 'ready' : 'not ready',
    rolesOf(member, leaders),
    ...positionsOf(member),
    troubleOf(member),
  ]);
  const troubled = nodes.filter(({ ready }) => !ready);
  const more = troubled.length - troubledNodesMax;
  return [
    `cluster ${name}: ${readinessOf(status)}`,
    `store: ${storeText(status)}, term ${term}, revision ${revision}`,
    '',
    alignedColumns([['MASTER', 'STATE', 'LEADS', 'COMMITTED', 'APPLIED', 'LAST', 'PROBLEMS'], ...rows]),
    '',
    `nodes: ${nodes.length - troubled.length} of ${nodes.length} ready`,
    ...troubled.slice(0, troubledNodesMax).map((node) => `  ${node.name}: ${troubleOf(node)}`),
    ...(more > 0 ? [`  and ${more} more`] : []),
    ...(rollouts.length === 0 ? [] : ['rollouts in progress:', ...rollouts.map((text) => `  ${text}`)]),
    ...notes,
  ].join('\n');
}

/** Returns the status without positions in logs. Writes alone do not count as a change of the status. */
export function withoutPositions(status: ClusterStatus): ClusterStatus {
  const masters = status.masters.map(({ log: _, ...member }) => member);
  return { ...status, commitIndex: 0, revision: 0, masters };
}

/** Returns the report with coloured states. */
export function withColors(report: string): string {
  return report
    .replace(/\b(?:not ready|degraded)\b/g, `${colors.red}$&${colors.end}`)
    .replace(/(?<!not )(?<!\d )\bready\b/g, `${colors.green}ready${colors.end}`);
}

/** Cuts a string to the size of a terminal, with a free line for the cursor, so that it does not scroll. */
export function fitted(text: string, columns: number, rows: number): readonly string[] {
  const lines = text.split('\n');
  const shown = lines.length < rows ? lines : [...lines.slice(0, Math.max(0, rows - 2)), '...'];
  return shown.map((line) => line.slice(0, columns));
}

function positionsOf({ log }: MemberStatus): readonly string[] {
  return log === undefined ? ['-', '-', '-'] : [log.committed, log.applied, log.last].map(String);
}
