/** The program of a simulated `postgres` container. Its data is on the machine, and lasts as long as a file of it. */
import { posix } from 'node:path';
import { must } from '../../base/assert.ts';
import { machineVariables } from '../../platform/io/programs/environment.ts';
import { warnOnce } from '../../platform/io/programs/image-project.ts';
import { unscoped } from '../../platform/nodejs/scopes/scope.ts';
import type { Connection } from '../../runtime/host/traffic.ts';
import type { OwnProgram } from '../nodejs/container-process.ts';
import { lendData } from '../servers/postgres/data-pool.ts';
import { type DataRecipe, type PostgresContainer, runPostgres } from '../servers/postgres/entry-point.ts';
import { EndlessStatementError, PostgresError, PostgresUnavailableError } from '../servers/postgres/errors.ts';
import { checkReadiness } from '../servers/postgres/is-ready.ts';
import type { Wait } from '../servers/postgres/server.ts';
import { lineOf } from '../servers/postgres/sql-text.ts';
import type { Database, PostgresCall, PostgresPods } from './postgres-pods.ts';

type Modules = Parameters<OwnProgram>[0];

/** The rest of the log is routine, or repeats the errors that a trace has as replies. */
const tracedLog = /(?<=LOG: {2})(?:.*automatic recovery|.*is ready to accept|.*terminated by signal).*|PANIC: .*/g;

export function programOf(call: PostgresCall, pods: PostgresPods): OwnProgram {
  return async (modules) => {
    const { stdout, stderr } = modules.process;
    if (call.program === 'pg_isready') {
      const { exitCode, output } = await checkReadiness(call.args, call.env, '127.0.0.1');
      stdout.write(output);
      return exitCode;
    }
    try {
      if (pods.halt !== undefined) throw pods.halt;
      return await runPostgres(containerOf(call, pods, modules));
    } catch (error) {
      if (!(error instanceof PostgresError)) throw error;
      if (error instanceof EndlessStatementError) pods.halt = error;
      if (error instanceof EndlessStatementError || error instanceof PostgresUnavailableError)
        unscoped(() => pods.onLeak({ type: 'halt', caller: 'postgres', text: error.message }));
      call.note('log', error.message);
      stderr.write(`Error: ${error.message}\n`);
      return 1;
    }
  };
}

function containerOf(call: PostgresCall, pods: PostgresPods, { fs, process }: Modules): PostgresContainer {
  const { spec, args, env, seed, note, slowerByMs } = call;
  let database: Database | undefined;
  const warn = (text: string): void => {
    process.stderr.write(`WARNING:  ${text}\n`);
    unscoped(() => pods.onLeak({ type: 'timing', caller: 'postgres', text }));
  };
  return {
    image: spec.image ?? '',
    args,
    env,
    seed,
    slowerByMs,
    warn,
    machine: unscoped(machineVariables),
    files: {
      exists: fs.existsSync,
      readFile: async (path) => fs.readFileSync(path),
      readdir: async (path) => fs.readdirSync(path),
    },
    // The official image has SIGINT as its stop signal.
    stopping: new Promise((resolve) => process.on('SIGTERM', () => resolve())),
    log(text) {
      process.stderr.write(text);
      for (const [line] of text.matchAll(tracedLog)) note('log', line);
    },
    onWait: (wait) => noteWait(wait, call),
    onVersion(version, warning) {
      pods.version = version;
      if (warning !== '') unscoped(() => warnOnce(warning));
    },
    async openData(path, recipe) {
      database = await databaseAt(path, recipe, pods.databases, fs);
      if (database.user?.server.exitCode !== null) return database.folder;
      // The lock file of PostgreSQL does not work across containers.
      warn(
        'two pods of the image postgres share a volume, where real servers can corrupt the data: use a StatefulSet or the strategy Recreate, and force no deletion',
      );
      throw new PostgresError('another server uses this data directory');
    },
    onServer(server) {
      if (database !== undefined) database.user = { container: spec.container, server };
    },
  };
}

function noteWait(wait: Wait, call: PostgresCall): void {
  const connectionOf = (end: Wait['session']): Connection | undefined =>
    end && call.connectionFrom({ host: end.address, port: end.port });
  const connection = connectionOf(wait.session);
  if (wait.type === 'sync') return call.note('flush', 'the WAL', { connection });
  const blockers = { direct: wait.blockers.map(connectionOf), roots: wait.rootBlockers.map(connectionOf) };
  call.note('wait', lineOf(wait.statement), { connection, blockers });
}

async function databaseAt(
  folder: string,
  recipe: () => Promise<DataRecipe>,
  databases: Database[],
  fs: Modules['fs'],
): Promise<Database> {
  const file = posix.resolve('/', folder, 'threemaster');
  let index = fs.existsSync(file) ? Number.parseInt(fs.readFileSync(file, 'utf8'), 10) : Number.NaN;
  if (databases[index] === undefined) {
    fs.mkdirSync(folder, { recursive: true });
    const wanted = await recipe();
    index = databases.push({ folder: unscoped(() => lendData(wanted)) }) - 1;
    fs.writeFileSync(file, String(index));
  }
  // The last start can have been killed before its sync, and a power failure must not lose the file.
  const fd = fs.openSync(file, 'r+');
  fs.fsyncSync(fd);
  fs.closeSync(fd);
  return must(databases[index], 'the file names a database');
}
