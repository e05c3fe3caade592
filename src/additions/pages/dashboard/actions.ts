/** Executes the commands that the buttons of a dashboard send. */

import type { ControlCommand } from '../../../cli/core/control.ts';
import { planOfEnteredFault } from '../../../cluster/faults/core/entered-fault.ts';
import type { RunningCluster } from '../../../cluster/lifecycle/running-cluster.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { problemOfFaults, problemOfHealing } from './core/fault-views.ts';
import type { HealFault } from './core/source.ts';

/**
 * Executes a command. Rejects with ClusterOptionsError if there is no button for it, and with the errors of the Cluster
 * method that it calls.
 */
export async function executeCommand(
  { faults, faultPlans, masters }: RunningCluster,
  command: ControlCommand | HealFault,
): Promise<void> {
  switch (command.type) {
    case 'kill':
    case 'restart':
    case 'resume':
    case 'pause':
      return faults[command.type](command.member);
    case 'partition':
      return faults.links.partition(command.groups);
    case 'injectFault':
      return rejectProblem(problemOfFaults((await faultPlans.run(planOfEnteredFault(command))).faults));
    case 'healFault':
      return rejectProblem(problemOfHealing(await faultPlans.heal({ fault: command.fault, targets: command.targets })));
    case 'heal':
      return faults.heal();
    case 'addMaster':
      await masters.add();
      return;
    case 'removeMaster':
      return masters.remove(command.member);
    default:
      throw new ClusterOptionsError(`a dashboard has no button for ${command.type}`);
  }
}

function rejectProblem(problem: string | null): void {
  if (problem !== null) throw new ClusterOptionsError(problem);
}
