/** `podLog` under each fault of a part of a node. */
import { testNodeFaults } from '../../../support/cases/broken-logs.ts';

testNodeFaults(['/kubelet', '/runtime'], { simulated: { seed: 1 } });
