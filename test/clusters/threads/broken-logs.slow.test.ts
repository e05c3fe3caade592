/** `podLog` under each fault of a node, on threads. */
import { testNodeFaults } from '../../support/cases/broken-logs.ts';

testNodeFaults([''], { dedicatedThreads: true });
