/**
 * Computes the defaults for how many threads masters and nodes use, and for how many containers start at once. They
 * depend on the number of CPUs, except in a simulated cluster, where a seed must give the same run on every machine.
 */
import type { ClusterOptions } from './options.ts';
import { ClusterOptionsError } from './options-error.ts';

/**
 * The number of nodes up to which each node has its own thread. A real thread takes 26 MB and compiles all code itself.
 * Simulated threads cost nothing, and each has a clock that can be disturbed separately.
 */
const ownThreadsMax = 4;
const simulatedThreadsMax = 32;
const sharedThreadsMax = 4;
/** The heap of one thread holds this many nodes with their pods. */
const sharingNodesMax = 2_500;
const fewProcessors = 2;

const dedicated = { threadsPerMaster: 3, mastersPerThread: 1, nodesPerThread: 1 } as const;

/** Throws ClusterOptionsError if the options contradict each other. */
export function threadCountsOf(
  options: ClusterOptions,
  nodes: number,
  processors: number,
): { readonly threadsPerMaster: number; readonly nodesPerThread: number } {
  if (options.dedicatedThreads !== true) {
    const { nodesPerThread = usualNodesPerThread(nodes, options, processors) } = options;
    return { threadsPerMaster: masterThreadsOf(options, processors), nodesPerThread };
  }
  for (const [name, count] of Object.entries(dedicated)) {
    const given = options[name as keyof typeof dedicated] ?? count;
    if (given !== count)
      throw new ClusterOptionsError(`dedicatedThreads means ${name}: ${count}, not ${given}: omit one of them`);
  }
  return dedicated;
}

function masterThreadsOf(options: ClusterOptions, processors: number): number {
  const { mastersPerThread = 1, threadsPerMaster } = options;
  if (mastersPerThread === 1) return threadsPerMaster ?? usualThreads(options, processors);
  if ((threadsPerMaster ?? 1) === 1) return 1;
  throw new ClusterOptionsError('masters that share a thread cannot have threads of their own: omit threadsPerMaster');
}

function usualNodesPerThread(nodes: number, options: ClusterOptions, processors: number): number {
  return nodes <= nodesWithOwnThreads(options, processors)
    ? 1
    : Math.ceil(nodes / threadsFor(nodes, options, processors));
}

/** Returns the default of `threadsPerMaster`. It must not depend on the machine in a simulated cluster. */
function usualThreads({ simulated, masters = 1 }: ClusterOptions, processors: number): number {
  if (simulated !== undefined || processors > fewProcessors) return 3;
  return masters === 1 ? 2 : 1;
}

/**
 * Returns how many containers each node starts at the same time. All nodes together start about two for each processor,
 * which keeps the processors busy, and leaves the masters a fair share of them.
 */
export function startsAtOnceFor(nodes: number, processors: number): number {
  return Math.max(1, Math.round((processors * 2) / Math.max(1, nodes)));
}

/** Returns the maximum number of nodes that do not share threads by default. */
function nodesWithOwnThreads({ simulated }: ClusterOptions, processors: number): number {
  if (simulated !== undefined) return simulatedThreadsMax;
  return processors <= fewProcessors ? 1 : ownThreadsMax;
}

/**
 * Returns the number of threads for nodes that share threads. More threads than processors would only cost time, and
 * one processor is left to the masters.
 */
function threadsFor(nodes: number, { simulated }: ClusterOptions, processors: number): number {
  const free = simulated === undefined ? Math.max(1, processors - 1) : sharedThreadsMax;
  return Math.max(Math.min(sharedThreadsMax, free), Math.ceil(nodes / sharingNodesMax));
}
