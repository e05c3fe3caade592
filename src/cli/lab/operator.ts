/** Runs `threemaster lab operator`: tests a program with faults, and prints the report. */

import { buffer } from 'node:stream/consumers';
import { manifestText } from '../../cluster/options/manifest.ts';
import type { Failure } from '../../lab/engine/core/failure.ts';
import { operatorGrammar } from '../../lab/operators/core/process/operator-fault.ts';
import type { CrashProgress, ProgramCrashOptions } from '../../lab/operators/options.ts';
import { exploreOperator, replayProgram } from '../../lab/operators/search/explore-operator.ts';
import { typedWord } from '../../platform/system/user-shell.ts';
import { CommandError } from '../command-error.ts';
import type { OperatorRequest, StepArgument } from '../core/lab-operator.ts';
import type { ReplayRequest } from '../core/lab-replay.ts';
import { progressLine } from '../core/progress-line.ts';
import type { Terminal } from '../terminal.ts';
import { ownCommand } from '../typed-command.ts';
import { printReport } from './reports.ts';

const defaultSearchFile = 'search-operator.jsonl';
/** How often a log gets a line with the progress. A terminal shows it all the time. */
const logEveryMs = 30_000;

/** Returns 0 only if the program survives. Ctrl-C ends the test, with a report until then. */
export async function testOperator(request: OperatorRequest, terminal: Terminal): Promise<number> {
  if (request.only !== null) checkFaults(request.only);
  const options = { ...(await optionsOf(request)), signal: interruption(), onProgress: showingProgress(terminal) };
  terminal.progress('three runs without faults');
  const report = await exploreOperator(options, (faults) => commandFor(request, faults)).finally(() =>
    terminal.progress(''),
  );
  await printReport(report, terminal);
  if (report.omitted + report.unsteady.length > 0 && request.only === null)
    terminal.print(`To try the rest, run the same command with --continue ${typedWord(options.searchFile)}`);
  return report.ok ? 0 : 1;
}

async function optionsOf(request: OperatorRequest): Promise<ProgramCrashOptions & { readonly searchFile: string }> {
  const { program, scenario, prepare, replicas, faultsPerRun, runsMax, minutesMax, quietMs, settleMs, jobs } = request;
  const { only, deployment, isolate, namespace, ignore, masters, nodes, controllers, scheduler, bugs } = request;
  const optional = { only, runsMax, jobs, deployment, isolate, namespace, ignore, junitFile: request.junit };
  return {
    program,
    scenario,
    prepare,
    replicas,
    faultsPerRun,
    minutesMax,
    quietMs,
    settleMs,
    ...Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== undefined && value !== null)),
    manifests: await Promise.all(
      (request.manifests ?? []).map(async (path) => (path === '-' ? standardInput() : path)),
    ),
    cluster: {
      ...(nodes !== undefined && { nodes }),
      bugs,
      ...(masters && { masters }),
      ...(controllers && { controllers }),
      ...(!scheduler && { scheduler }),
    },
    failureFile: request.save,
    searchFile: typeof request.continue === 'string' ? request.continue : defaultSearchFile,
    resume: request.continue !== undefined,
  };
}

async function standardInput(): Promise<string> {
  if (process.stdin.isTTY)
    throw new CommandError(
      '--manifests - reads standard input: pipe the manifests in, as with `kustomize build FOLDER |`',
    );
  return `${await manifestText(await buffer(process.stdin), null)}\n`;
}

function showingProgress(terminal: Terminal): (progress: CrashProgress) => void {
  let startedMs = 0;
  let loggedMs = 0;
  return ({ done, points }) => {
    const nowMs = performance.now();
    if (done === 0) startedMs = nowMs;
    const line = progressLine(done, points, nowMs - startedMs);
    terminal.progress(line);
    if (process.stderr.isTTY || nowMs - Math.max(startedMs, loggedMs) < logEveryMs) return;
    loggedMs = nowMs;
    terminal.warn(line);
  };
}

/** Runs `threemaster lab replay` for the failure of a program. Returns 0 only if no run fails. */
export async function replayOperator(failure: Failure, request: ReplayRequest, terminal: Terminal): Promise<number> {
  const { file, changes, about, until, html } = request;
  if (changes.length > 0 || (about ?? until ?? html) !== null)
    throw new CommandError(
      `${file} is from an operator test, which records no messages to change or show: pass only the file`,
    );
  terminal.warn(`running ${(failure.options['program'] as readonly string[]).map(typedWord).join(' ')}`);
  const report = await replayProgram(failure, `${ownCommand()} lab replay ${typedWord(file)}`, interruption());
  await printReport(report, terminal);
  return report.ok ? 0 : 1;
}

function interruption(): AbortSignal {
  const interrupt = new AbortController();
  process.once('SIGINT', () => interrupt.abort());
  return interrupt.signal;
}

function checkFaults(only: string): void {
  try {
    operatorGrammar.parse(only);
  } catch (error) {
    throw new CommandError(`--only: ${(error as Error).message}`);
  }
}

function stepFlag(step: StepArgument): string {
  if (typeof step === 'string') return `--scenario ${typedWord(step)}`;
  return 'command' in step ? `--exec ${typedWord(step.command)}` : `--until ${typedWord(step.until)}`;
}

/** Returns the command that repeats these faults. */
function commandFor(request: OperatorRequest, faults: string): string {
  const { scenario, prepare, program, replicas, masters, nodes, controllers, bugs, quietMs, settleMs } = request;
  const { manifests, deployment, namespace, ignore, isolate, scheduler } = request;
  const texts = Object.entries({ manifests, deployment, namespace, ignore });
  return [
    ownCommand(),
    'lab operator',
    ...(scenario.every((step) => typeof step === 'string') ? [scenario.join()] : scenario).map(stepFlag),
    ...texts.flatMap(([name, value]) => (value === undefined ? [] : [`--${name} ${typedWord(String(value))}`])),
    ...(isolate === undefined ? [] : [isolate ? '--isolate' : '--no-isolate']),
    ...(scheduler ? [] : ['--no-scheduler']),
    ...(prepare.length === 0 ? [] : [`--prepare ${typedWord(prepare.join(','))}`]),
    ...(replicas === 1 ? [] : [`--replicas ${replicas}`]),
    ...(masters === undefined ? [] : [`--masters ${masters}`]),
    ...(controllers === undefined ? [] : [`--controllers=${typedWord(controllers.join())}`]),
    ...(quietMs === 700 ? [] : [`--quiet ${quietMs}ms`]),
    ...(settleMs === 10_000 ? [] : [`--settle ${settleMs}ms`]),
    ...(nodes === undefined ? [] : [`--nodes ${nodes}`]),
    ...(bugs.length === 0 ? [] : [`--bug ${bugs.join()}`]),
    `--only ${typedWord(faults)}`,
    '--',
    ...program.map(typedWord),
  ].join(' ');
}
