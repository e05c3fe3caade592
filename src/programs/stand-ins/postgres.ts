/** The commands of the image `postgres` on a thread. The data is in the container's own folders and volumes. */
import { randomInt } from 'node:crypto';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { workerData } from 'node:worker_threads';
import type { ContainerStartup } from '../../kubernetes/ports/container-thread.ts';
import { type DataRecipe, runPostgres } from '../../simulated-pods/servers/postgres/entry-point.ts';
import { PostgresError } from '../../simulated-pods/servers/postgres/errors.ts';
import { type Folder, makeServerFolder } from '../../simulated-pods/servers/postgres/folders.ts';
import { checkReadiness } from '../../simulated-pods/servers/postgres/is-ready.ts';
import type { ContainerFiles } from '../container/container-files.ts';
import type { AsyncTool } from './async-tool.ts';

export const postgres: AsyncTool = async ({ args, env, fs, container, stderr, askedToEnd, over }) => {
  const { postgres: given } = workerData as ContainerStartup;
  try {
    if (given === undefined) throw new PostgresError('only the image postgres has this command');
    return await runPostgres({
      ...given,
      args,
      env,
      files: fs,
      seed: randomInt(2 ** 32),
      stopping: askedToEnd(),
      log: (text) => container.stderr.write(text),
      warn: (text) => container.stderr.write(`WARNING:  ${text}\n`),
      openData: (path, recipe) => openData(fs, path, recipe, over),
      onServer: (server) => over.addEventListener('abort', () => server.kill()),
    });
  } catch (error) {
    if (!(error instanceof PostgresError)) throw error;
    await stderr.write(`Error: ${error.message}\n`);
    return 1;
  }
};

export const isReady: AsyncTool = async ({ args, env, container, stdout }) => {
  const { exitCode, output } = await checkReadiness(args, env, container.address);
  await stdout.write(output);
  return exitCode;
};

/** The data has a folder of its own within PGDATA, so that a hostPath cannot lead to the files of another server. */
async function openData(
  fs: ContainerFiles,
  inContainer: string,
  recipe: () => Promise<DataRecipe>,
  over: AbortSignal,
): Promise<Folder> {
  if (fs.exists(`${inContainer}/PG_VERSION`))
    throw new PostgresError(
      `${inContainer} has the data of another server: use an empty volume, and SQL files to fill it`,
    );
  await fs.mkdir(inContainer, { recursive: true });
  const parent = await fs.open(inContainer, 'r');
  over.addEventListener('abort', () => void parent.close());
  const path = `/proc/self/fd/${parent.fd}/threemaster`;
  if (!existsSync(path)) {
    const { fill } = await recipe();
    const unfinished = `${path}-unfinished`;
    rmSync(unfinished, { recursive: true, force: true });
    makeServerFolder(unfinished);
    fill({ path: unfinished, guard: null });
    renameSync(unfinished, path);
  }
  return { path, guard: null };
}
