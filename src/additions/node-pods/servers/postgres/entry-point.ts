/**
 * Does what the entry point of the official `postgres` image does, with the PostgreSQL that is installed on this
 * machine: prepares the data directory, and runs the server under the preloaded lockstep library (../lockstep). It also
 * serves `pg_isready`.
 */
import { join, posix } from 'node:path';
import { fnv1a } from '../../../../base/hash.ts';
import { majorOf } from '../../../../kubernetes/ports/server-catalog.ts';
import { unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import { ServerError } from '../errors.ts';
import { libraryFor, requireLinux } from '../lockstep/build.ts';
import type { ServerOnMachine } from '../lockstep/cache.ts';
import type { Folder } from '../lockstep/folders.ts';
import { runInLockstep } from '../lockstep/run.ts';
import type { ToolCall, ToolSimulation } from '../server.ts';
import { reportVersion } from '../version.ts';
import { type Build, commandOf } from './command.ts';
import { openData } from './data-folder.ts';
import type { DataRecipe } from './data-pool.ts';
import { endlessStatement } from './errors.ts';
import { dataPathOf, type ImageInput, readArguments, readInitialData } from './image-options.ts';
import { initialize } from './initialize.ts';
import { findInstallation } from './installation.ts';
import { isReady } from './is-ready.ts';
import { mirror } from './mirror.ts';
import { screen } from './screen.ts';
import { templateOf } from './template.ts';
import { tlsOf } from './tls.ts';
import { waitReporter } from './waits.ts';

/** On threads, and while a new data directory is filled, the files are on the machine. */
export const ownSources = { machine: ['machine-files.c', 'postgres-hooks.c'], volume: ['files.c', 'postgres-hooks.c'] };
const minuteMs = 60_000;
const builds = new Map<string, Build>();
/** For each simulation, how many databases it has created of each content. */
const createdBySimulation = new WeakMap<ToolSimulation['whole'], Map<string, number>>();
/** The rest of the log is routine, or repeats the errors that a trace has as replies. */
const tracedLog = /(?<=LOG: {2})(?:.*automatic recovery|.*is ready to accept|.*terminated by signal).*|PANIC: .*/g;

export function checkReadiness(call: ToolCall): Promise<number> | null {
  if (call.tool !== 'pg_isready') return null;
  return isReady(call.args, call.env).then(({ exitCode, output }) => {
    call.output('stdout', output);
    return exitCode;
  });
}

export async function start(call: ToolCall): Promise<number> {
  const { image, simulation } = call;
  if (image === null) throw new ServerError('only the image postgres has this command');
  const build = unscoped(() => buildOf(call, majorOf(image)));
  reportVersion(call, build.version);
  const input = inputOf(call, image);
  const args = await readArguments(input);
  const dataPath = dataPathOf(input);
  const upgrade = await tlsOf(input, args.settings, dataPath, simulation !== null);
  const data = await openData(call, dataPath, () => recipeOf(call, input, build, args.settings));
  const used = simulation === null ? build : unscoped(() => buildOf(call, majorOf(image), 'volume'));
  // Its statements and the flushes of its WAL say more than thousands of writes.
  simulation?.hideFileCalls();
  return runInLockstep(call, {
    ...commandOf({ build: used, data, settings: args.settings }, args.port, args.host),
    folderInPod: posix.resolve('/', dataPath),
    // The stop signal of the official image, for a fast shutdown.
    stopSignal: 'SIGINT',
    tracedLog,
    screen,
    upgrade,
    ...(simulation && { onRemark: waitReporter(simulation) }),
    endless: endlessStatement,
  });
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

export function buildOf(
  where: ServerOnMachine,
  major: number | null,
  files: keyof typeof ownSources = 'machine',
): Build {
  const key = JSON.stringify([where.machine, major, files]);
  const known = builds.get(key);
  if (known !== undefined) return known;
  requireLinux(where.server);
  const installation = findInstallation(where.machine, major);
  const build = {
    library: libraryFor(where, join(installation.folder, 'postgres'), ownSources[files]),
    ...installation,
  };
  builds.set(key, build);
  return build;
}

async function recipeOf(
  call: ToolCall,
  input: ImageInput,
  build: Build,
  settings: readonly string[],
): Promise<DataRecipe> {
  const read = await readInitialData(input);
  // On threads, the clients of other pods and of the machine also come from localhost.
  const initial = call.simulation === null ? { ...read, localAuthMethod: read.authMethod } : read;
  // The scripts run in the recent past, at a time that most runs of a search share.
  const wallMs = (Math.floor(Date.now() / minuteMs) - 1) * minuteMs;
  const seed = call.simulation && seedOf(call.simulation, JSON.stringify([settings, initial]));
  for (const { path } of initial.scripts) call.output('stderr', `running ${path}\n`);
  const fill = (data: Folder): void => {
    mirror(templateOf(call, build, initial.initdbArgs), data.path);
    initialize({ build, data, settings, wallMs, seed }, initial);
  };
  const key = JSON.stringify([build, settings, wallMs, seed, initial]);
  return { key, fill: (data) => unscoped(() => fill(data)) };
}

/** Each database of a run gets other random values. The runs of a search get the same, so that they can share data. */
function seedOf({ whole }: ToolSimulation, content: string): number {
  const created = createdBySimulation.get(whole) ?? new Map<string, number>();
  const count = (created.get(content) ?? 0) + 1;
  createdBySimulation.set(whole, created.set(content, count));
  return fnv1a(`${count} ${content}`);
}
