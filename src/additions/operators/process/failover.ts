/**
 * Injects one failover fault into an operator with two replicas, and follows it until the former leader must have
 * stopped writing. operator-run.ts calls it, and reports the times that it measures.
 */

import { secondsText } from '../../../lab/reports/core/format.ts';
import type { FailoverTimes } from '../core/election.ts';
import type { FailoverFault } from '../core/operator-fault.ts';
import type { OperatorGate } from './gate.ts';
import type { Replica } from './replica.ts';
import { type RunContext, until } from './run-context.ts';

/**
 * Ends a fault when the operator has recovered from it. `settle` waits until the cluster has settled. Rejects if the
 * other replica does not take over.
 */
export type FinishFailover = (settle: () => Promise<void>) => Promise<FailoverTimes>;

/** Resolves when the fault has begun. `leader` is the replica that leads. */
export async function beginFailover(
  context: RunContext,
  gate: OperatorGate,
  fault: FailoverFault,
  leader: Replica,
): Promise<FinishFailover> {
  const { cluster, election, trace } = context;
  const { settleMs } = context.setup;
  const begunMs = cluster.nowMs();
  const master = fault.action === 'fail over masters' ? (await cluster.leader()).name : null;
  const undo = await (master === null ? stopLeader(context, gate, fault, leader) : killMaster(context, master));
  const since = (atMs: number | undefined): number | null => (atMs === undefined ? null : Math.round(atMs - begunMs));
  const firstWriteMs = (): number | null => since(gate.leaderWritesMs.find((atMs) => atMs > begunMs));
  const hasMoved = (): boolean => election.leader !== null && election.leader !== leader.number;
  return async (settle) => {
    // An elector can see the last renewal one period late, and the expiry one more.
    const timeoutMs = 3 * election.durationMs + settleMs;
    if (master !== null) await cluster.waitForNewLeader(master);
    else if (!(await until(context, hasMoved, timeoutMs)))
      throw new Error(`the other replica has not taken the Lease ${election.lease} in ${secondsText(timeoutMs)}`);
    // The write at which the fault began is still to be done.
    if ('point' in fault) await until(context, () => firstWriteMs() !== null, settleMs);
    await settle();
    const times = { takeoverMs: hasMoved() ? since(election.acquiredMs) : null, firstWriteMs: firstWriteMs() };
    await undo();
    const deadlineMs = (): number | null => election.deadlineMs(leader.number);
    const hasPassed = await until(context, () => cluster.nowMs() > (deadlineMs() ?? 0), timeoutMs);
    if (hasPassed && deadlineMs() !== null)
      trace.note(`the deadline for replica ${leader.number} to stop writing has passed`);
    return times;
  };
}

async function killMaster({ cluster, trace }: RunContext, master: string): Promise<() => Promise<void>> {
  trace.note(`the leading master, ${master}, was killed`);
  await cluster.kill(master);
  return () => cluster.restart(master);
}

function stopLeader(context: RunContext, gate: OperatorGate, { action }: FailoverFault, leader: Replica): () => void {
  const { cluster, election, trace } = context;
  const isPaused = action === 'pause leader';
  const isKilled = action === 'kill leader';
  trace.note(`replica ${leader.number} was ${isPaused ? 'paused' : isKilled ? 'killed' : 'cut off'}`);
  leader.isCutOff = true;
  gate.update();
  if (isPaused) leader.signal('SIGSTOP');
  if (isKilled) leader.crash();
  return () => {
    if (isPaused) {
      leader.signal('SIGCONT');
      election.resumed(leader.number, cluster.nowMs());
    }
    if (leader.state !== 'down') trace.note(`replica ${leader.number} ${isPaused ? 'runs' : 'is connected'} again`);
    leader.isCutOff = false;
    gate.update();
    leader.restart();
  };
}
