/** `pause`: the program that keeps the namespaces of a pod. Models kubernetes build/pause. */
import type { AsyncTool } from './async-tool.ts';

export const pause: AsyncTool = async (call) => {
  await call.askedToEnd();
  await call.stderr.write('Shutting down, got signal: Terminated\n');
  return 0;
};
