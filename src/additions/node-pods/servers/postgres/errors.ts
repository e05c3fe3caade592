/** The errors for a PostgreSQL server that cannot run on this machine, or whose statement never ends. */
import { EndlessWorkError, ServerUnavailableError } from '../errors.ts';
import { lineOf } from './sql-text.ts';

export function unavailable(reason: string, remedy: string): ServerUnavailableError {
  return new ServerUnavailableError('postgres', reason, remedy);
}

export function endlessStatement(statement: string): EndlessWorkError {
  const line = lineOf(statement).slice(0, 300);
  const what = line === '' ? 'a process' : `the statement "${line}"`;
  return new EndlessWorkError(
    `PostgreSQL was stopped, because ${what} did not end within 10 s of CPU time or 2 minutes. Statements take no time on its clock, so statement_timeout cannot cancel them: correct it, or use less data`,
  );
}
