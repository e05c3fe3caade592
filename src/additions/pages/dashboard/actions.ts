/** Executes the commands that the buttons of a dashboard send. */

import type { ControlCommand } from '../../../cli/core/control.ts';
import { planOfEnteredFault } from '../../../cluster/faults/core/entered-fault.ts';
import type { RunningCluster } from '../../../cluster/lifecycle/running-cluster.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';

/**
 * Executes a command. Rejects with ClusterOptionsError if there is no button for it, and with the errors of the Cluster
 * method that it calls.
 */
export async function executeCommand(
  { faults, faultPlans, masters }: RunningCluster,
  command: ControlCommand,
): Promise<void> {
  switch (command.type) {
    case 'kill':
    case 'restart':
    case 'resume':
    case 'pause':
      return faults[command.type](command.member);
    case 'partition':
      return faults.links.partition(command.groups);
    case 'injectFault': {
      const {
        faults: [fault],
      } = await faultPlans.run(planOfEnteredFault(command));
      if (typeof fault?.prevented === 'string') throw new ClusterOptionsError(fault.prevented);
      return;
    }
    case 'heal':
      return faults.links.heal();
    case 'addMaster':
      await masters.add();
      return;
    case 'removeMaster':
      return masters.remove(command.member);
    default:
      throw new ClusterOptionsError(`a dashboard has no button for ${command.type}`);
  }
}
