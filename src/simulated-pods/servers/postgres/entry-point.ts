/** The programs of the image `postgres`. */
import type { MachineVariables } from '../../../kubernetes/ports/container-thread.ts';
import { unscoped } from '../../../platform/nodejs/scopes/scope.ts';
import type { Connection } from '../../../runtime/host/traffic.ts';
import { ServerError } from '../errors.ts';
import type { ToolCall, ToolSimulation } from '../server.ts';
import { majorOf, reportVersion } from '../version.ts';
import { BuildCache } from './cache.ts';
import { openData } from './data-folder.ts';
import type { DataRecipe } from './data-pool.ts';
import type { Folder } from './folders.ts';
import { dataPathOf, type ImageInput, readArguments, readInitialData } from './image-options.ts';
import { initialize } from './initialize.ts';
import { findInstallation } from './installation.ts';
import { isReady } from './is-ready.ts';
import { mirror } from './mirror.ts';
import { processClock, Relay } from './relay.ts';
import { type Build, LockstepServer, type Wait } from './server.ts';
import { lineOf } from './sql-text.ts';

const minuteMs = 60_000;
const builds = new Map<string, Build>();
/** The rest of the log is routine, or repeats the errors that a trace has as replies. */
const tracedLog = /(?<=LOG: {2})(?:.*automatic recovery|.*is ready to accept|.*terminated by signal).*|PANIC: .*/g;

export function checkReadiness(call: ToolCall): Promise<number> | null {
  if (call.tool !== 'pg_isready') return null;
  return isReady(call.args, call.env, call.loopback).then(({ exitCode, output }) => {
    call.output('stdout', output);
    return exitCode;
  });
}

export async function start(call: ToolCall): Promise<number> {
  const { image, machine, seed, simulation } = call;
  if (image === null) throw new ServerError('only the image postgres has this command');
  const stopping = call.stopping();
  const build = unscoped(() => buildFor(machine, majorOf(image)));
  reportVersion(call, build.version);
  const input = inputOf(call, image);
  const args = await readArguments(input);
  const data = await openData(call, dataPathOf(input), () => recipeOf(call, input, build, args.settings));
  const server = new LockstepServer({
    build,
    data,
    settings: args.settings,
    seed,
    now: processClock(),
    log(text) {
      call.output('stderr', text);
      for (const [line] of text.matchAll(tracedLog)) simulation?.note('log', line);
    },
    ...(simulation && { onWait: (wait: Wait) => noteWait(wait, simulation), slowerByMs: simulation.slowerByMs }),
  });
  call.atEnd(() => server.kill());
  const relay = new Relay(server, args.port, args.host);
  void stopping.then(() => relay.shutDown());
  return relay.exited;
}

function inputOf({ args, env, fs, output, simulation }: ToolCall, image: string): ImageInput {
  return {
    image,
    args,
    env,
    files: {
      exists: fs.existsSync,
      readFile: async (path) => fs.readFileSync(path),
      readdir: async (path) => fs.readdirSync(path),
    },
    warn(text) {
      output('stderr', `WARNING:  ${text}\n`);
      simulation?.warn(text);
    },
  };
}

function noteWait(wait: Wait, { note, connectionFrom }: ToolSimulation): void {
  const connectionOf = (end: Wait['session']): Connection | undefined =>
    end && connectionFrom({ host: end.address, port: end.port });
  const connection = connectionOf(wait.session);
  if (wait.type === 'sync') return note('flush', 'the WAL', { connection });
  const blockers = { direct: wait.blockers.map(connectionOf), roots: wait.rootBlockers.map(connectionOf) };
  note('wait', lineOf(wait.statement), { connection, blockers });
}

function buildFor(machine: MachineVariables, major: number | null): Build {
  const key = JSON.stringify([machine, major]);
  const build = builds.get(key) ?? new BuildCache(machine).build(findInstallation(machine, major));
  builds.set(key, build);
  return build;
}

async function recipeOf(
  { machine, output }: ToolCall,
  input: ImageInput,
  build: Build,
  settings: readonly string[],
): Promise<DataRecipe> {
  const initial = await readInitialData(input);
  // The scripts run in the recent past, at a time that most runs of a search share.
  const wallMs = (Math.floor(Date.now() / minuteMs) - 1) * minuteMs;
  for (const { path } of initial.scripts) output('stderr', `running ${path}\n`);
  const fill = (data: Folder): void => {
    mirror(new BuildCache(machine).template(build, initial.initdbArgs), data.path);
    initialize({ build, data, settings, wallMs }, initial);
  };
  return { key: JSON.stringify([build, settings, wallMs, initial]), fill: (data) => unscoped(() => fill(data)) };
}
