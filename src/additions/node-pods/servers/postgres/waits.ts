/**
 * Turns the messages that postgres-hooks.c sends from inside a simulated PostgreSQL server into lines of a trace, which
 * say which connection waits for a WAL flush, or for the lock of which other connection.
 */
import type { Connection } from '../../../../runtime/host/traffic.ts';
import type { Program } from '../lockstep/run.ts';
import type { ToolSimulation } from '../server.ts';
import { lineOf } from './sql-text.ts';

export function waitReporter({ note, connectionFrom }: ToolSimulation): NonNullable<Program['onRemark']> {
  /** Which process waits for which, for the next remark about a lock. */
  const blocked: (readonly number[])[] = [];
  return (text, pid, clientOf) => {
    const connectionOf = (each: number): Connection | undefined => {
      const client = clientOf(each);
      return client && connectionFrom(client);
    };
    const [, type, content = ''] = /^(\w+) (.*)$/s.exec(text) ?? [];
    if (type === 'blocked') blocked.push(content.split(' ').map(Number));
    if (type === 'sync' && clientOf(pid) !== undefined) note('flush', 'the WAL', { connection: connectionOf(pid) });
    if (type !== 'lock') return;
    const edges = blocked.splice(0);
    const blockersOf = (waiter: number): readonly number[] =>
      edges.flatMap(([from, to = 0]) => (from === waiter ? to : []));
    const direct = blockersOf(pid);
    // Those at the end of a chain. A deadlock has none.
    const roots = edges.flatMap(([, to = 0]) => (direct.includes(to) || blockersOf(to).length > 0 ? [] : to));
    const blockers = { direct: [...new Set(direct)].map(connectionOf), roots: [...new Set(roots)].map(connectionOf) };
    note('wait', lineOf(content), { connection: connectionOf(pid), blockers });
  };
}
