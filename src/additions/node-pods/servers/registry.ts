/**
 * The registry of the real servers that pods can run (PostgreSQL, Redis and Valkey). It combines the static description
 * of each, which the core knows, with its protocol reader and its entry point, which is loaded on demand.
 */

import { type ServerFacts, servers } from '../../../kubernetes/ports/server-catalog.ts';
import { PostgresReader, startsPostgres } from './postgres/reader.ts';
import { withoutPasswords } from './postgres/sql-text.ts';
import { redisReaderFor, withoutPasswords as withoutRedisPasswords } from './redis/reader.ts';
import type { Server, ServerPrograms, ToolCall } from './server.ts';

type Code = Omit<Server, keyof ServerFacts>;

const redis: Code = {
  readerFor: redisReaderFor,
  withoutPasswords: withoutRedisPasswords,
  load: () => import('./redis/entry-point.ts'),
};
const code: Readonly<Record<ServerFacts['name'], Code>> = {
  redis,
  valkey: redis,
  postgres: {
    readerFor: (first, secrets) => (startsPostgres(first) ? new PostgresReader(secrets) : null),
    withoutPasswords,
    load: () => import('./postgres/entry-point.ts'),
  },
};

export function serverOf(facts: ServerFacts): Server {
  return { ...facts, ...code[facts.name] };
}

export const allServers: readonly Server[] = servers.map(serverOf);

/** Resolves with the exit code. Rejects with ServerError. */
export function runTool(programs: ServerPrograms, call: ToolCall): Promise<number> {
  return programs.checkReadiness(call) ?? programs.start(call);
}
