/** Runs `threemaster lab operator`: tests a program with faults, and prints the report. */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Failure } from '../lab/core/engine/failure.ts';
import { programGrammar } from '../lab/core/programs/program-fault.ts';
import { exploreProgram, replayProgram } from '../lab/explore-program.ts';
import { typedWord } from '../platform/system/user-shell.ts';
import { CommandError } from './command-error.ts';
import type { OperatorRequest } from './core/lab-operator.ts';
import type { ReplayRequest } from './core/lab-replay.ts';
import { progressLine } from './core/progress-line.ts';
import type { Terminal } from './terminal.ts';
import { ownCommand } from './typed-command.ts';

/** Returns 0 only if the program survives. Ctrl-C ends the test, with a report until then. */
export async function testOperator(request: OperatorRequest, terminal: Terminal): Promise<number> {
  const { program, scenario, replicas, faultsPerRun, runsMax, minutesMax, quietMs, settleMs } = request;
  const { only, masters, nodes, controllers, bugs } = request;
  if (only !== null) checkFaults(only);
  const files = (await Promise.all(request.prepare.map(manifestsAt))).flat();
  let startedMs = performance.now();
  terminal.progress('two runs without faults');
  const report = await exploreProgram(
    {
      program,
      scenario,
      replicas,
      faultsPerRun,
      runsMax,
      minutesMax,
      quietMs,
      settleMs,
      ...(only === null ? {} : { only }),
      cluster: { nodes, bugs, ...(masters && { masters }), ...(controllers && { controllers }) },
      prepare: files,
      failureFile: request.save,
      signal: interruption(),
      onProgress: ({ done, points }) => {
        if (done === 0) startedMs = performance.now();
        terminal.progress(progressLine(done, points, performance.now() - startedMs));
      },
    },
    (faults) => commandFor(request, faults),
  );
  terminal.progress('');
  terminal.print(report.text);
  return report.ok ? 0 : 1;
}

/** Runs `threemaster lab replay` for the failure of a program. Returns 0 only if no run fails. */
export async function replayOperator(failure: Failure, request: ReplayRequest, terminal: Terminal): Promise<number> {
  const { file, changes, about, until, html } = request;
  if (changes.length > 0 || (about ?? until ?? html) !== null)
    throw new CommandError(`${file} is of a program, whose run has no messages to change or show: give only the file`);
  terminal.warn(`running ${(failure.options['program'] as readonly string[]).map(typedWord).join(' ')}`);
  const report = await replayProgram(failure, `${ownCommand()} lab replay ${typedWord(file)}`, interruption());
  terminal.print(report.text);
  return report.ok ? 0 : 1;
}

function interruption(): AbortSignal {
  const interrupt = new AbortController();
  process.once('SIGINT', () => interrupt.abort());
  return interrupt.signal;
}

function checkFaults(only: string): void {
  try {
    programGrammar.parse(only);
  } catch (error) {
    throw new CommandError(`--only: ${(error as Error).message}`);
  }
}

/** Returns the files with manifests in a folder, or the file itself. */
async function manifestsAt(path: string): Promise<readonly string[]> {
  const found = await stat(path).catch(() => null);
  if (found?.isDirectory() !== true) return [path];
  const names = (await readdir(path)).filter((name) => /\.(ya?ml|json)$/.test(name)).toSorted();
  if (names.length === 0) throw new CommandError(`${path} has no manifests: expected files ending in .yaml or .json`);
  return names.map((name) => join(path, name));
}

/** Returns the command that repeats these faults. */
function commandFor(request: OperatorRequest, faults: string): string {
  const { scenario, prepare, program, replicas, masters, nodes, controllers, bugs, quietMs, settleMs } = request;
  return [
    ownCommand(),
    'lab operator',
    `--scenario ${typedWord(scenario.join(','))}`,
    ...(prepare.length === 0 ? [] : [`--prepare ${typedWord(prepare.join(','))}`]),
    ...(replicas === 1 ? [] : [`--replicas ${replicas}`]),
    ...(masters === undefined ? [] : [`--masters ${masters}`]),
    ...(controllers === undefined ? [] : [`--controllers=${typedWord(controllers.join())}`]),
    ...(quietMs === 700 ? [] : [`--quiet ${quietMs}ms`]),
    ...(settleMs === 10_000 ? [] : [`--settle ${settleMs}ms`]),
    ...(nodes === 1 ? [] : [`--nodes ${nodes}`]),
    ...(bugs.length === 0 ? [] : [`--bug ${bugs.join()}`]),
    `--only ${typedWord(faults)}`,
    '--',
    ...program.map(typedWord),
  ].join(' ');
}
