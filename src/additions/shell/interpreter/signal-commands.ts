/** The commands `trap`, `wait` and `kill` of the built-in shell. */
import { exitCodeAfter, type SignalEffect, signalNamed, signalNames } from './process.ts';
import { notFoundCode } from './script-file.ts';
import type { Background } from './shell-state.ts';
import { breath, type Task } from './tasks.ts';
import { type Shell, UnsupportedError } from './tool.ts';

/**
 * Without a trap, a shell that runs programs reacts to SIGINT only after its current command. Bash and BusyBox ignore
 * SIGQUIT.
 */
export function handlerOf({
  state,
  machine,
}: Pick<Shell, 'state' | 'machine'>): (signal: string) => SignalEffect | null {
  return (signal) => {
    const trap = state.traps.get(signal) ?? (state.ownProcess.ignored.has(signal) ? '' : undefined);
    const isUsual = trap === undefined && machine.programs !== undefined && !machine.tty;
    if (isUsual && signal === 'SIGQUIT' && !state.isDash) return 'ignoredByShell';
    const isDeferred = isUsual && signal === 'SIGINT';
    const isIgnored = isDeferred && state.isBash && state.ownProcess.isInit;
    if (trap || (isDeferred && !isIgnored)) state.pendingSignals.add(signal);
    return isDeferred ? 'ignoredByShell' : trap === undefined ? null : 'handled';
  };
}

export function* setTrap({ state, machine, streams }: Shell, args: readonly string[]): Task<number> {
  const words = args[0] === '--' ? args.slice(1) : args;
  if (/^-[lp]$/.test(words[0] ?? '-p')) throw new UnsupportedError('trap: the traps cannot be listed');
  const [action = '', ...signals] = words.length === 1 ? ['-', ...words] : words;
  const script = action === '-' ? null : action;
  const handle = handlerOf({ state, machine });
  for (const given of signals) {
    if (state.isBash && /^(?:DEBUG|RETURN)$/.test(given)) throw new UnsupportedError(`trap: ${given} never fires`);
    const signal = /^(?:EXIT|0)$/i.test(given) ? 'EXIT' : given === 'ERR' ? given : signalNamed(given);
    if (signal === null || (state.isDash && /^(?:SIG|ERR)/i.test(given))) {
      yield* streams.stderr.write(`trap: ${given}: bad trap\n`);
      return 1;
    }
    if (signal === 'SIGKILL') continue;
    if (script === null) state.traps.delete(signal);
    else state.traps.set(signal, script);
    if (script === '') state.ownProcess.ignored.add(signal);
    else state.ownProcess.ignored.delete(signal);
    if (signal === 'SIGTERM') machine.onTerminate(script === null ? null : () => void handle(signal));
  }
  state.ownProcess.handler = handle;
  return 0;
}

/** Waits for the jobs in its arguments, for all background jobs, or for a trapped signal. With `-n`, one is enough. */
export function* waitFor({ state, streams }: Shell, args: readonly string[]): Task<number> {
  const isForAny = args[0] === '-n';
  if (isForAny && state.isDash) {
    yield* streams.stderr.write('wait: Illegal option -n\n');
    return 2;
  }
  const pids = args.slice(isForAny ? 1 : 0);
  if (pids.some((pid) => /^[%-]/.test(pid))) throw new UnsupportedError('wait: it takes only -n and process ids');
  const wanted = state.backgrounds.filter(({ pid }) => pids.length === 0 || pids.includes(String(pid)));
  const isOver = ({ job }: Background): boolean => job.isOver;
  const isDone = (): boolean => wanted.every(isOver) || (isForAny && wanted.some(isOver));
  const goesOn = (): boolean => isDone() || state.pendingSignals.size > 0;
  while (!goesOn()) yield { isOver: goesOn };
  const [signal] = state.pendingSignals;
  if (signal !== undefined && !isDone()) return exitCodeAfter(signal);
  const ended = isForAny ? wanted.filter(isOver).slice(0, 1) : wanted;
  // Only bash in its POSIX mode forgets the exit code of a job that is named.
  if (pids.length === 0 || (state.isBash && state.isPosix))
    state.backgrounds = state.backgrounds.filter((each) => !ended.includes(each));
  if (args.length === 0) return 0;
  return ended.at(-1)?.job.result() ?? notFoundCode;
}

/** The signal 0 only checks whether a process exists. The process 0 stands for all of them. */
export function* kill({ state, machine, streams }: Shell, args: readonly string[]): Task<number> {
  const [first = '', second = ''] = args;
  if (first === '-l') {
    yield* streams.stdout.write(`${signalNames.join(' ')}\n`);
    return 0;
  }
  const isNamed = first === '-s' || first === '-n';
  const given = isNamed ? second : first.startsWith('-') && first !== '--' ? first.slice(1) : 'TERM';
  const signal = signalNamed(given);
  const refusesPrefix = state.isDash || (state.isBash && state.isPosix);
  if ((signal === null && given !== '0') || (refusesPrefix && /^SIG/i.test(given))) {
    yield* streams.stderr.write(`kill: bad signal name '${given}'\n`);
    return state.isDash ? 2 : 1;
  }
  const { processes } = machine.tasks;
  let code = 0;
  for (const pid of args.slice(isNamed ? 2 : first.startsWith('-') ? 1 : 0)) {
    if (/^(?:%|-\d)/.test(pid)) throw new UnsupportedError('kill: jobs and process groups cannot be named');
    const one = processes.get(Number(pid)) ?? (pid === '1' ? machine.programs?.init : undefined);
    const targets = pid === '0' ? [...processes.values()] : one === undefined ? [] : [one];
    if (signal !== null) for (const target of targets) target.signal(signal);
    if (targets.length > 0 || (pid === '1' && signal === null)) continue;
    const reason = pid === '1' ? 'Operation not permitted' : 'No such process';
    yield* streams.stderr.write(`kill: can't kill pid ${pid}: ${reason}\n`);
    code = 1;
  }
  yield breath;
  return code;
}
