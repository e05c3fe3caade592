/**
 * Prepares the PGDATA folder of a PostgreSQL container, and finds the folder on the machine that backs it. In
 * simulation, the pod's volume gets a copy of that folder, which from then on holds only the server's shared memory.
 */
import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { posix } from 'node:path';
import { must } from '../../../../base/assert.ts';
import { unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import { ServerError } from '../errors.ts';
import { type Folder, makeServerFolder } from '../lockstep/folders.ts';
import type { ToolCall, ToolSimulation } from '../server.ts';
import { type DataRecipe, type LentFolder, lendData } from './data-pool.ts';

interface Database {
  readonly folder: LentFolder;
  isInUse: boolean;
}

const ownName = 'threemaster';
/** In simulation, a volume has the index of its database in a file, so that both last equally long. */
const databasesBySimulation = new WeakMap<ToolSimulation['whole'], Database[]>();

/** `recipe` is only for a new folder. Throws ServerError if the folder cannot be used. */
export function openData(call: ToolCall, path: string, recipe: () => Promise<DataRecipe>): Promise<Folder> {
  const inContainer = posix.resolve('/', path);
  const checked = (): Promise<DataRecipe> => {
    requireEmpty(call, inContainer);
    return recipe();
  };
  return call.simulation === null
    ? openOnThread(call, inContainer, checked)
    : openInSimulation(call, call.simulation, inContainer, checked);
}

/** Refuses the folder of a new database as `initdb` does. */
function requireEmpty({ fs }: ToolCall, folder: string): void {
  const [other] = fs.existsSync(folder) ? fs.readdirSync(folder).filter((name) => !name.startsWith(ownName)) : [];
  if (other !== undefined)
    throw new ServerError(`directory "${folder}" exists but is not empty (it has ${other}): set PGDATA to a subfolder`);
}

/** The data has a folder of its own within PGDATA, so that a hostPath cannot lead to the files of another server. */
async function openOnThread(call: ToolCall, folder: string, recipe: () => Promise<DataRecipe>): Promise<Folder> {
  const { fs } = call;
  if (fs.existsSync(`${folder}/PG_VERSION`))
    throw new ServerError(`${folder} has the data of another server: use an empty volume, and SQL files to fill it`);
  fs.mkdirSync(folder, { recursive: true });
  const parent = fs.openSync(folder, 'r');
  call.atEnd(() => fs.closeSync(parent));
  const path = `/proc/self/fd/${parent}/${ownName}`;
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

async function openInSimulation(
  call: ToolCall,
  { whole, warn, putFiles }: ToolSimulation,
  folder: string,
  recipe: () => Promise<DataRecipe>,
): Promise<Folder> {
  const { fs } = call;
  const databases = databasesBySimulation.get(whole) ?? [];
  databasesBySimulation.set(whole, databases);
  const file = `${folder}/${ownName}`;
  let index = fs.existsSync(file) ? Number.parseInt(fs.readFileSync(file, 'utf8'), 10) : Number.NaN;
  if (databases[index] === undefined) {
    fs.mkdirSync(folder, { recursive: true });
    const wanted = await recipe();
    const lent = unscoped(() => lendData(wanted));
    whole.atClose(lent.giveBack);
    index = databases.push({ folder: lent, isInUse: false }) - 1;
    fs.writeFileSync(file, String(index));
  }
  // The last start can have been killed before its sync, and a power failure must not lose the file.
  const fd = fs.openSync(file, 'r+');
  fs.fsyncSync(fd);
  fs.closeSync(fd);
  const database = must(databases[index], 'the file names a database');
  if (database.isInUse) {
    // The lock file of PostgreSQL does not work across containers.
    const risk =
      'two pods of the image postgres share a volume, where real servers can corrupt the data: use a StatefulSet or the strategy Recreate, and force no deletion';
    warn(risk);
    throw new ServerError(`another server uses this data directory, because ${risk}`);
  }
  if (!fs.existsSync(`${folder}/PG_VERSION`))
    putFiles(
      folder,
      unscoped(() => [...filesIn(database.folder.path, '')]),
    );
  database.isInUse = true;
  call.atEnd(() => (database.isInUse = false));
  return database.folder;
}

function* filesIn(root: string, path: string): Generator<readonly [string, Uint8Array | null]> {
  const entries = readdirSync(`${root}${path}`, { withFileTypes: true });
  for (const entry of entries.sort((one, other) => (one.name < other.name ? -1 : 1))) {
    const inner = `${path}/${entry.name}`;
    if (entry.isFile()) yield [inner, readFileSync(`${root}${inner}`)];
    if (entry.isDirectory()) yield* [[inner, null] as const, ...filesIn(root, inner)];
  }
}
