/**
 * Makes the programs of real servers, such as `postgres` or `redis-server`, available as commands of the built-in shell
 * in a container on a worker thread. They keep their data in the container's own folders and volumes.
 */
import { randomInt } from 'node:crypto';
import { workerData } from 'node:worker_threads';
import { must } from '../../../base/assert.ts';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import { serverOfTool } from '../../../kubernetes/ports/server-catalog.ts';
import { ContainerPaths } from '../../node-pods/container/container-paths.ts';
import { ServerError, ServerUnavailableError } from '../../node-pods/servers/errors.ts';
import { runTool, serverOf } from '../../node-pods/servers/registry.ts';
import type { ToolCall } from '../../node-pods/servers/server.ts';
import type { AsyncCall, AsyncTool } from './async-tool.ts';
import { ownServer } from './own-server.ts';
import { toolFilesOf } from './server-files.ts';

/**
 * Returns the command for a server's program. `standIn` is our simpler reimplementation, if there is one. It runs
 * instead if the container has another image, or if the real server is not available on this machine.
 */
export function serverTool(tool: string, standIn: AsyncTool | undefined): AsyncTool {
  return async (given) => {
    const call = callOf(tool, given);
    if (standIn !== undefined && call.image === null) return standIn(given);
    try {
      return await runTool(await serverOf(call.server).load(), call);
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      if (standIn === undefined || !(error instanceof ServerUnavailableError)) {
        await given.stderr.write(`Error: ${error.message}\n`);
        return 1;
      }
      if (tool === call.server.tools[0])
        await given.stderr.write(`Warning: this is a stand-in with few commands, because ${error.message}\n`);
      return standIn(given);
    }
  };
}

function callOf(tool: string, call: AsyncCall): ToolCall {
  const startup = workerData as ContainerStartup;
  const own = ownServer();
  const server = must(serverOfTool(tool, own), 'a server has the tool');
  const { args, env, container, over } = call;
  return {
    server,
    tool,
    args,
    env,
    image: (server === own && startup.server?.image) || null,
    machine: startup.server?.machine ?? {},
    seed: randomInt(2 ** 32),
    fs: toolFilesOf(new ContainerPaths(startup)),
    workingDirectory: call.fs.folder,
    address: container.address,
    // The shell runs these writes in their order. A pipe without a reader takes none.
    output: (stream, content) => void call[stream].write(content).catch(() => {}),
    input: () => call.read(),
    stopping: () => call.askedToEnd(),
    atEnd: (cleanUp) => over.addEventListener('abort', cleanUp),
    simulation: null,
  };
}
