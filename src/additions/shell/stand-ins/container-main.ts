/**
 * The entry point of the worker thread that runs one container under the `worker` runtime. It makes the thread look
 * like a pod, and then starts the container's program: a user's module, a built-in image, the shell or one of its
 * tools.
 */

import { getPriority, setPriority } from 'node:os';
import { fileURLToPath } from 'node:url';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { must } from '../../../base/assert.ts';
import type { ContainerStartup, FromContainer, NodeStartup } from '../../../kubernetes/ports/container-thread.ts';
import { system } from '../../../platform/system/system.ts';
import { exitThread } from '../../../platform/system/thread-exit.ts';
import { Container, type ContainerMain } from '../../node-pods/container/container.ts';
import { ContainerFaults } from '../../node-pods/container/container-faults.ts';
import { exceptionText } from '../../node-pods/nodejs/exception-text.ts';
import { mainFunctionOf } from '../../node-pods/nodejs/pod-process.ts';
import { becomePod } from '../../node-pods/threads/pod-thread.ts';
import { builtIns } from './built-ins.ts';
import { projectShell } from './project-shell.ts';
import { missingTool, runTool } from './run-tool.ts';

/** The niceness of containers. They then get about a third of the processor time of a busy master. */
const containerNiceness = 5;

/** Resolves with the exports of the user's module at a URL. */
type ImportProgram = (url: string, node: NodeStartup) => Promise<{ readonly default?: unknown }>;

/** Runs the program of this thread. */
export function runContainer(load: ImportProgram): void {
  yieldToMasters();
  const startup = workerData as ContainerStartup;
  if (startup.node?.variable !== undefined) process.env['NODE_OPTIONS'] = startup.node.variable;
  const env = process.env as Readonly<Record<string, string>>;
  const port = must(parentPort, 'a container runs in a worker thread');
  const container = new Container(startup, { ...env }, port);
  const faults = new ContainerFaults(startup, port);
  becomePod(startup, container, port, faults);
  void start(startup, container, port, faults, load);
}

/** Lowers the priority of this thread. Only Linux has priorities for single threads. */
function yieldToMasters(): void {
  if (!system.hasThreadPriorities || getPriority() >= containerNiceness) return;
  try {
    setPriority(containerNiceness);
  } catch {
    // A sandbox around the whole cluster can forbid it.
  }
}

async function start(
  startup: ContainerStartup,
  container: Container,
  port: MessagePort,
  faults: ContainerFaults,
  load: ImportProgram,
): Promise<void> {
  const { start: how, node } = startup;
  try {
    container.started(how.type === 'tool' ? missingTool(container) : null);
    faults.blockWhilePaused();
    const main =
      how.type === 'module'
        ? await mainOf(how.url, must(node, 'a module has options'), load)
        : how.type === 'tool'
          ? runTool
          : how.type === 'shell'
            ? projectShell(startup, how, port)
            : builtIns[how.name];
    setImmediate(() => port.postMessage({ type: 'initialized' } satisfies FromContainer));
    const code = await main?.(container);
    if (typeof code === 'number') exitThread(code);
  } catch (error) {
    if (how.type === 'module')
      port.postMessage({
        type: 'threw',
        error: { text: exceptionText(error), isRejection: false },
      } satisfies FromContainer);
    container.stderr.write(`${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
    process.exit(1);
  }
}

/** Imports a module. If it has no default export, the import itself is the whole program. */
async function mainOf(url: string, node: NodeStartup, load: ImportProgram): Promise<ContainerMain | undefined> {
  // Command line programs expect their own path here.
  if (url.startsWith('file:')) process.argv[1] = fileURLToPath(url);
  process.execArgv = [...node.execArgv];
  const exports = await load(url, node);
  return node.callsMain ? (mainFunctionOf(exports, url) as ContainerMain | undefined) : undefined;
}
