/** The runtimes of a node, with the names of RuntimeClass.handler. */
export const runtimeHandlers = ['simulated', 'worker', 'process', 'containers'] as const;
export type RuntimeHandler = (typeof runtimeHandlers)[number];
