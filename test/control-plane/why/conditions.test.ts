/** Which conditions `why` may give as a cause. */
import { expect, test } from 'vitest';
import { raisedConditions, unmetCondition } from '../../../src/control-plane/why/conditions.ts';
import type { Condition } from '../../../src/kubernetes/kinds/condition.ts';

/** Returns the type that is blamed among conditions such as `Ready=True Synced=False`. */
function blamed(kind: string, listed: string): string | null {
  const conditions = listed.split(' ').map((each) => {
    const [type, status] = each.split('=');
    return { type, status, message: 'details' } as Condition;
  });
  return (raisedConditions(kind, conditions)[0] ?? unmetCondition(kind, conditions))?.type ?? null;
}

test.each([
  ['Node', 'KernelDeadlock=False ReadonlyFilesystem=False GpuFallenOffBus=False Ready=True', null],
  ['Node', 'KernelDeadlock=True Ready=True', 'KernelDeadlock'],
  ['Node', 'GpuFallenOffBus=Unknown GpuHealthy=False FrequentKubeletRestart=True Ready=Unknown', 'Ready'],
  ['Deployment', 'Available=True ReplicaFailure=False Paused=False', null],
  ['Deployment', 'Available=True Progressing=False', 'Progressing'],
  ['Job', 'Suspended=False Failed=False Complete=True', null],
  ['Namespace', 'NamespaceContentRemaining=False Audited=False', null],
  ['Database', 'Available=True Progressing=False Reconciling=False UpdateAvailable=False', null],
  ['Database', 'NotReady=False Unhealthy=False NoDiskPressure=True NotDegraded=True', null],
  ['Database', 'NotReady=True', 'NotReady'],
  ['Database', 'Deleting=False Ready=True Synced=False', 'Synced'],
])('%s with %s: %s', (kind, listed, type) => {
  expect(blamed(kind, listed)).toBe(type);
});
