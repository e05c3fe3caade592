/**
 * Distributes the injected network faults of pods to the I/O code on this thread that enforces them. The faults arrive
 * through the thread's control interface instead of as actor messages, so they also take effect while the actors that
 * own this I/O are paused or cut off.
 */
import { noPodFaults, type PodFaults, type RealPod } from '../kubernetes/ports/pod-faults.ts';

/** Applies the faults, and resolves with the pods running real programs that this enforcer covers. Never rejects. */
type Enforcer = (faults: PodFaults) => Promise<readonly RealPod[]>;

const enforcers = new Set<Enforcer>();
let current = noPodFaults;

export function currentPodFaults(): PodFaults {
  return current;
}

/** Calls `enforce` for each later change, until the returned function is called. */
export function followPodFaults(enforce: Enforcer): () => void {
  enforcers.add(enforce);
  return () => enforcers.delete(enforce);
}

/** Replaces the faults. Resolves when they are in force, with the pods of this thread that run real programs. */
export async function setPodFaults(faults: PodFaults): Promise<readonly RealPod[]> {
  current = faults;
  return (await Promise.all(Array.from(enforcers, (enforce) => enforce(faults)))).flat();
}
