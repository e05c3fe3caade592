/** The main program of the image `postgres`, in simulation and on a thread. */
import type { MachineVariables } from '../../../kubernetes/ports/container-thread.ts';
import { unscoped } from '../../../platform/nodejs/scopes/scope.ts';
import { BuildCache } from './cache.ts';
import type { Folder } from './folders.ts';
import { dataPathOf, type ImageInput, majorOf, readArguments, readInitialData } from './image-options.ts';
import { initialize } from './initialize.ts';
import { findInstallation } from './installation.ts';
import { mirror } from './mirror.ts';
import { processClock, Relay } from './relay.ts';
import { type Build, LockstepServer, type ServerOptions } from './server.ts';

/** How to fill an empty folder. Recipes with the same key give the same data. */
export interface DataRecipe {
  readonly key: string;
  readonly fill: (folder: Folder) => void;
}

export interface PostgresContainer extends ImageInput, Pick<ServerOptions, 'seed' | 'log' | 'onWait' | 'slowerByMs'> {
  readonly machine: MachineVariables;
  /** Resolves when the container is asked to stop. */
  readonly stopping: Promise<void>;
  /** Returns the folder on the machine for a path in the container. `recipe` is only for a new one. */
  openData(path: string, recipe: () => Promise<DataRecipe>): Promise<Folder>;
  /** `warning` is empty unless the server has another major version than the image. */
  onVersion?(version: string, warning: string): void;
  /** Gets the server before it boots. It must be killed when the container dies, unless its thread ends, too. */
  onServer?(server: LockstepServer): void;
}

const minuteMs = 60_000;
const builds = new Map<string, Build>();

/** Resolves with the exit code of the server. Rejects with PostgresError if it cannot start, or had to be stopped. */
export async function runPostgres(container: PostgresContainer): Promise<number> {
  const { image, machine, seed, log, onWait, slowerByMs } = container;
  const major = majorOf(image);
  const build = unscoped(() => buildFor(machine, major));
  const warning =
    major === null || major === build.major
      ? ''
      : `the image ${image} runs this machine's PostgreSQL ${build.version}: install version ${major}, and set PG_CONFIG to its pg_config`;
  container.onVersion?.(build.version, warning);
  if (warning !== '') log(`WARNING:  ${warning}\n`);
  const args = await readArguments(container);
  const data = await container.openData(dataPathOf(container), () => recipeOf(container, build, args.settings));
  const now = processClock();
  const server = new LockstepServer({
    build,
    data,
    settings: args.settings,
    seed,
    now,
    log,
    ...(onWait && { onWait }),
    ...(slowerByMs && { slowerByMs }),
  });
  container.onServer?.(server);
  const relay = new Relay(server, args.port, args.host);
  void container.stopping.then(() => relay.shutDown());
  return relay.exited;
}

function buildFor(machine: MachineVariables, major: number | null): Build {
  const key = JSON.stringify([machine, major]);
  const build = builds.get(key) ?? new BuildCache(machine).build(findInstallation(machine, major));
  builds.set(key, build);
  return build;
}

async function recipeOf(container: PostgresContainer, build: Build, settings: readonly string[]): Promise<DataRecipe> {
  const initial = await readInitialData(container);
  // The scripts run in the recent past, at a time that most runs of a search share.
  const wallMs = (Math.floor(Date.now() / minuteMs) - 1) * minuteMs;
  for (const { path } of initial.scripts) container.log(`running ${path}\n`);
  const fill = (data: Folder): void => {
    mirror(new BuildCache(container.machine).template(build, initial.initdbArgs), data.path);
    initialize({ build, data, settings, wallMs }, initial);
  };
  return { key: JSON.stringify([build, settings, wallMs, initial]), fill: (data) => unscoped(() => fill(data)) };
}
