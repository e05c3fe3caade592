/**
 * Applies the faults that a test injects into pods (pauses and network faults) to the real programs of one node, and
 * reports the pods for which a fault cannot take effect. The Programs port of the node creates it.
 */

import type { PodFaults, RealPod } from '../../../kubernetes/ports/pod-faults.ts';
import type { ProgramSpec, ProgramType } from '../../../kubernetes/ports/programs-port.ts';
import { currentPodFaults, followPodFaults } from '../../../platform/pod-fault-board.ts';
import type { ProgramRuntime } from './program-runtime.ts';
import type { RunningProgram } from './running-program.ts';
import type { WorkerConnections } from './worker-connections.ts';

interface Running {
  readonly program: RunningProgram;
  readonly spec: ProgramSpec;
}

export class ProgramFaults {
  readonly #node: string;
  readonly #runtimes: Readonly<Record<ProgramType, ProgramRuntime>>;
  readonly #connections: WorkerConnections;
  readonly #running = new Map<number, Running>();
  readonly close: () => void;

  constructor(node: string, runtimes: Readonly<Record<ProgramType, ProgramRuntime>>, connections: WorkerConnections) {
    this.#node = node;
    this.#runtimes = runtimes;
    this.#connections = connections;
    this.close = followPodFaults((faults) => this.#enforce(faults));
    void this.#enforce(currentPodFaults());
  }

  /** Takes a program that has just been started. One in a paused pod, such as a probe, is paused too. */
  add(number: number, program: RunningProgram, spec: ProgramSpec): void {
    this.#running.set(number, { program, spec });
    const faults = currentPodFaults();
    if (this.#isPaused(faults, spec)) void program.setFaults?.(faults, true);
  }

  remove(number: number): void {
    this.#running.delete(number);
  }

  async #enforce(faults: PodFaults): Promise<readonly RealPod[]> {
    this.#connections.setFaults(faults);
    const running = [...this.#running.values()];
    const [pauseBlockers] = await Promise.all([
      Promise.all(running.map(async ({ program, spec }) => program.setFaults?.(faults, this.#isPaused(faults, spec)))),
      Promise.all(Object.values(this.#runtimes).map(async (runtime) => runtime.setFaults?.(faults))),
    ]);
    const pods = new Map<string, RealPod>();
    for (const [index, { program, spec }] of running.entries()) {
      const { podUid: uid, pod = { namespace: '', name: '' }, type: runtime, address } = spec;
      const networkBlocker = this.#runtimes[runtime].networkBlocker(spec);
      const pauseBlocker = pauseBlockers[index] ?? pods.get(uid)?.pauseBlocker ?? null;
      const partialMisses = { ...pods.get(uid)?.partialMisses, ...program.partialMisses?.() };
      pods.set(uid, { uid, ...pod, node: this.#node, runtime, address, networkBlocker, pauseBlocker, partialMisses });
    }
    return [...pods.values()];
  }

  #isPaused({ paused }: PodFaults, { podUid }: ProgramSpec): boolean {
    return paused.includes(this.#node) || paused.includes(podUid);
  }
}
