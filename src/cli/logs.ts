/** `threemaster logs`: what the members of a detached cluster have reported. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { plainLine, readLogLine } from '../cluster/reports/log-lines.ts';
import { CommandError } from './command-error.ts';
import { type CommandContext, mustRead } from './control.ts';
import type { LogsRequest } from './core/invocation.ts';
import { concerns, LogSources } from './core/log-sources.ts';
import type { OutputFormat } from './core/output-format.ts';
import { absenceReport } from './core/reports.ts';
import type { ClusterRecord, Home } from './home.ts';

/** How often the file is checked for new lines. */
const recheckMs = 200;

/** Returns the exit code. */
export async function printLogs(
  { home, terminal, command }: CommandContext,
  name: string,
  { member, follow, tail }: LogsRequest,
  output: OutputFormat,
): Promise<number> {
  const record = await mustRead(home, name);
  const path = home.logPath(name);
  if ((await sizeOf(path)) === null) {
    throw new CommandError(`cluster ${name} has no log: only clusters that were started with --detach have one`);
  }
  if (member !== null) await checkMember(path, member, record);
  const last: string[] = [];
  const read = (start: number, take: (text: string) => void): Promise<number> =>
    readLines(path, start, (line) => {
      const text = shown(line, member, output);
      if (text !== null) take(text);
    });
  let at = await read(0, (text) => {
    if (tail === null) return terminal.print(text);
    last.push(text);
    if (last.length > tail) last.shift();
  });
  for (const text of last) terminal.print(text);
  if (follow) {
    while (await isOn(home, name)) {
      await sleep(recheckMs);
      at = await read(at, terminal.print);
    }
  }
  // A process that is killed cannot log that.
  const latest = await home.read(name);
  const summary = latest === null ? null : home.summaryOf(name, latest);
  if (summary?.state === 'crashed') terminal.warn(absenceReport(summary, command));
  return 0;
}

/** Throws CommandError, with the valid names, if the cluster has never had this member or component. */
async function checkMember(path: string, member: string, { options }: ClusterRecord): Promise<void> {
  const sources = new LogSources();
  await readLines(path, 0, (line) => {
    const entry = readLogLine(line);
    if (entry !== null) sources.take(entry);
  });
  if (!sources.hasStart) {
    for (let index = 0; index < options.masters; index += 1) sources.add(`master-${index}`);
    for (let index = 0; index < options.nodes; index += 1) sources.add(`node-${index}`);
  }
  const problem = sources.problemWith(member);
  if (problem !== null) throw new CommandError(problem);
}

/** Returns whether the cluster can still report something. */
async function isOn(home: Home, name: string): Promise<boolean> {
  const record = await home.read(name);
  return record !== null && ['starting', 'running'].includes(home.summaryOf(name, record).state);
}

/** Returns the line in the chosen format, or null if it is about another member. */
function shown(line: string, member: string | null, output: OutputFormat): string | null {
  const entry = readLogLine(line);
  if (entry === null) return member === null ? line : null;
  if (member !== null && !concerns(entry.actor, member)) return null;
  return output === 'json' ? line : `${entry.time} ${plainLine(entry)}`;
}

async function sizeOf(path: string): Promise<number | null> {
  return stat(path).then(
    ({ size }) => size,
    () => null,
  );
}

/** Reads all complete lines from a position on. Resolves with the position after them. */
async function readLines(path: string, start: number, take: (line: string) => void): Promise<number> {
  let at = start;
  let rest = Buffer.alloc(0);
  for await (const chunk of createReadStream(path, { start }) as AsyncIterable<Buffer>) {
    const bytes = Buffer.concat([rest, chunk]);
    const end = bytes.lastIndexOf('\n') + 1;
    if (end > 0)
      bytes
        .toString('utf8', 0, end - 1)
        .split('\n')
        .forEach(take);
    rest = bytes.subarray(end);
    at += end;
  }
  return at;
}
