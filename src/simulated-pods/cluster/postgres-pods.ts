/** The containers of the image `postgres` in one simulation. The code that runs them is loaded for the first one. */
import type { ProgramSpec } from '../../kubernetes/ports/programs-port.ts';
import { baseName } from '../../node/images/launch.ts';
import type { Variables } from '../../node/images/node-options.ts';
import { simpleCommandOf } from '../../node/images/simple-command.ts';
import { environmentOf, imagePath } from '../../platform/io/programs/environment.ts';
import type { Leak } from '../../runtime/ports/actor-scopes.ts';
import type { ContainerOptions, OwnProgram } from '../nodejs/container-process.ts';
import type { LentFolder } from '../servers/postgres/data-pool.ts';
import type { LockstepServer } from '../servers/postgres/server.ts';
import type { NoteContext, NoteHead, PodTracer } from './pod-tracer.ts';

export interface PostgresCommand {
  readonly program: 'postgres' | 'pg_isready';
  readonly args: readonly string[];
  readonly env: Variables;
}

export interface PostgresCall extends PostgresCommand {
  readonly spec: ProgramSpec;
  readonly seed: number;
  readonly slowerByMs: () => number;
  readonly note: (type: NoteHead, text: string, context?: NoteContext) => void;
  readonly connectionFrom: PodTracer['connectionFrom'];
}

export interface Database {
  readonly folder: LentFolder;
  /** The last server on it, with the ID of its container. */
  user?: { readonly container: string; readonly server: LockstepServer };
}

export class PostgresPods {
  /** A volume has the index of its database in a file. */
  readonly databases: Database[] = [];
  readonly onLeak: (leak: Leak) => void;
  /** That of the machine's server, once a pod has used it. */
  version: string | undefined;
  /** Set once a statement has not ended. It would take as long again after each restart. */
  halt: Error | undefined;

  constructor(onLeak: (leak: Leak) => void) {
    this.onLeak = onLeak;
  }

  /** Returns what the process of a container needs to run the command. */
  launch(call: PostgresCall): Pick<ContainerOptions, 'start' | 'place' | 'ownProgram'> {
    const { env, args } = call;
    const ownProgram = async (): Promise<OwnProgram> => (await import('./postgres-program.ts')).programOf(call, this);
    const options = { execArgv: [], flags: [], preloads: [], ignored: [] };
    return {
      start: { url: import.meta.url, isMapped: false, sigterm: 'delivered', env, args, ...options },
      place: { folder: '/', alias: null, workingDirectory: '/', formerDirectory: null },
      ownProgram,
    };
  }

  /** Must be called when the process of a container has ended. */
  ended(container: string): void {
    for (const { user } of this.databases) if (user?.container === container) user.server.kill();
  }

  close(): void {
    for (const { folder, user } of this.databases.splice(0)) {
      user?.server.kill();
      folder.giveBack();
    }
  }
}

/** Reads the command of a container, or of an exec in it. Returns null for one that a simulation cannot run. */
export function postgresCommandOf(spec: ProgramSpec): PostgresCommand | null {
  const { command, args, image } = spec;
  const env = environmentOf(spec, imagePath, '/root');
  const found = commandOf(command.length > 0 ? [...command, ...args] : ['docker-entrypoint.sh', ...args], env);
  return image === null && found?.program === 'postgres' ? null : found;
}

function commandOf([name = '', ...args]: readonly string[], env: Variables): PostgresCommand | null {
  const program = baseName(name);
  if (program === 'postgres' || program === 'pg_isready') return { program, args, env };
  if (program === 'docker-entrypoint.sh')
    return commandOf((args[0] ?? '-').startsWith('-') ? ['postgres', ...args] : args, env);
  const line = /^(?:ba)?sh$/.test(program) && /^-[eux]*c$/.test(args[0] ?? '') ? args.at(-1) : undefined;
  const simple = line === undefined ? null : simpleCommandOf(line.replace(/\|\| *exit 1\s*$/, ''), env);
  return simple?.type === 'command' ? commandOf(simple.argv, simple.env) : null;
}
