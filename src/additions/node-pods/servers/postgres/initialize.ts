/** Turns the result of `initdb` into the data directory that the entry point of the official image would create. */
import { EndlessWorkError, ServerError } from '../errors.ts';
import type { InitialData } from './image-options.ts';
import { PrivateServer } from './private-server.ts';
import { stepsOf } from './sql-script.ts';
import { setAuthMethod } from './template.ts';

type Options = Parameters<typeof PrivateServer.use>[0];

/** Throws ServerError if a statement fails. */
export function initialize(options: Options, initial: InitialData): void {
  const { user, password, database, scripts } = initial;
  PrivateServer.use(options, (server) => {
    server.connect('postgres', 'postgres');
    // ALTER ROLE cannot rename the user of the session, and there is no other one.
    server.query(`UPDATE pg_authid SET rolname = ${literal(user)} WHERE rolname = 'postgres'`);
    server.connect(user, 'postgres');
    if (password !== '') server.query(`ALTER ROLE CURRENT_USER PASSWORD ${literal(password)}`);
    if (!['postgres', 'template0', 'template1'].includes(database))
      server.query(`CREATE DATABASE "${database.replaceAll('"', '""')}"`);
    for (const script of scripts) runScript(server, script, user, database);
  });
  setAuthMethod(options.data, initial.authMethod, initial.localAuthMethod);
}

function runScript(
  server: PrivateServer,
  { path, sql }: InitialData['scripts'][number],
  owner: string,
  first: string,
): void {
  let user = owner;
  try {
    server.connect(user, first);
    for (const step of stepsOf(sql)) {
      if (step.type === 'statement') server.query(step.sql, step.rows);
      else server.connect((user = step.user ?? user), step.database);
    }
  } catch (error) {
    if (!(error instanceof ServerError) || error instanceof EndlessWorkError) throw error;
    throw new ServerError(`${path}: ${error.message}`);
  }
}

function literal(text: string): string {
  return `E'${text.replace(/['\\]/g, '$&$&')}'`;
}
