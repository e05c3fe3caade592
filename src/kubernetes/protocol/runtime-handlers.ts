/** The container runtimes that a node can have, by the names with which `RuntimeClass.handler` selects them. */
export const runtimeHandlers = ['simulated', 'worker', 'process', 'containers'] as const;
export type RuntimeHandler = (typeof runtimeHandlers)[number];

/** The name of the runtime with fake containers, with which their IDs begin in the status of a pod. */
export const simulatedRuntimeName = 'threemaster-simulated';
