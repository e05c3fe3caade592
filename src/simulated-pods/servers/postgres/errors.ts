/** The errors of a PostgreSQL container. Their messages are for users, and end up in its log. */
import { lineOf } from './sql-text.ts';

export class PostgresError extends Error {
  override readonly name: string = 'PostgresError';
}

/** The server cannot run on this machine, whatever the manifest says. */
export class PostgresUnavailableError extends PostgresError {
  override readonly name = 'PostgresUnavailableError';

  constructor(reason: string, remedy: string) {
    super(`the image postgres ${reason}: ${remedy}`);
  }
}

/** Virtual time stands still while a statement computes, so no timeout could end it. */
export class EndlessStatementError extends PostgresError {
  override readonly name = 'EndlessStatementError';

  constructor(statement: string) {
    const line = lineOf(statement).slice(0, 300);
    const what = line === '' ? 'a process' : `the statement "${line}"`;
    super(
      `PostgreSQL was stopped, because ${what} did not end within 10 s of CPU time or 2 minutes. Statements take no time on its clock, so statement_timeout cannot cancel them: correct it, or use less data`,
    );
  }
}
