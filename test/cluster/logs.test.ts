/** The log entries of actors and where they can be read. */
import { expect, test } from 'vitest';
import { logLine, warningSink } from '../../src/cluster/reports/log-lines.ts';
import { Cluster, type LogEntry } from '../../src/index.ts';

const entry: LogEntry = {
  wallMs: 1_700_000_000_123,
  actor: 'master-0/store',
  level: 'warn',
  message: 'two\nlines',
  fields: { message: 'of its own', term: 3 },
};

test('each entry is one line, and fields cannot overwrite its standard keys', () => {
  expect(logLine(entry)).not.toContain('\n');
  expect(JSON.parse(logLine(entry))).toEqual({
    time: '2023-11-14T22:13:20.123000Z',
    level: 'warn',
    actor: 'master-0/store',
    message: 'two\nlines',
    fields: { message: 'of its own', term: 3 },
  });
});

test('the sink of warnings writes warnings and errors alone', () => {
  const lines: string[] = [];
  const sink = warningSink((line) => lines.push(line));
  for (const level of ['debug', 'info', 'warn', 'error'] as const) sink({ ...entry, level });
  expect(lines.map((line) => (JSON.parse(line) as LogEntry).level)).toEqual(['warn', 'error']);
});

test('startup and shutdown logs reach the configured sink and contain no warnings', async () => {
  const entries: LogEntry[] = [];
  const cluster = await Cluster.start({
    simulated: { seed: 5 },
    masters: 1,
    nodes: 1,
    log: (each) => entries.push(each),
  });
  expect(entries.map(({ message }) => message)).toContain('elected to run the controllers');
  await cluster.stop();
  expect(entries.map(({ message }) => message)).toContain('stopped running the controllers');
  expect(entries.filter(({ level }) => level === 'warn' || level === 'error')).toEqual([]);
});
