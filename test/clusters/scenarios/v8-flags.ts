/**
 * The flags of a process that runs many simulations. Node.js 24 would mark its whole heap after each 64 MB of new
 * buffers, which a simulation needs every few seconds.
 */
export const simulationFlags = process.versions.node.startsWith('24.')
  ? ['--external-memory-accounted-in-global-limit']
  : [];
