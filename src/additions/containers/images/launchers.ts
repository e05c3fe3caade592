/**
 * Emulates programs that only launch another program, such as npm and tini, as tools of the built-in shell of `worker`
 * containers. Each passes signals on to its child as the real one does.
 */
import { optionTable, readOptions } from '../../shell/interpreter/options.ts';
import { signalNamed } from '../../shell/interpreter/process.ts';
import { exportedByShell } from '../../shell/interpreter/sh.ts';
import type { Task } from '../../shell/interpreter/tasks.ts';
import { type Tool, type ToolCall, UsageError } from '../../shell/interpreter/tool.ts';
import { PackageScripts } from './package-scripts.ts';
import { afterEntryPoint, findProgram, type launcherNames, type ProjectView } from './project-launch.ts';
import { type Forward, fails, forwardStops, supervise } from './supervision.ts';
import { userSwitches } from './user-switch.ts';

export interface LauncherHost {
  viewAt(folder: string): ProjectView;
  /** Runs `node` with the arguments of the call, in its process. */
  readonly node: Tool;
}

export function launchersOf(host: LauncherHost): Readonly<Record<(typeof launcherNames)[number], Tool>> {
  const tini: Tool = (call) => runTini(call, host.viewAt(call.files.folder));
  const scripts = new PackageScripts(host.viewAt);
  return {
    node: host.node,
    nodejs: host.node,
    tsx: (call) => supervise(call, ['node', '--import=tsx', ...call.args], { forward: forwardStops }),
    npm: (call) => scripts.run(call, 'npm'),
    npx: (call) => scripts.run(call, 'npx'),
    yarn: (call) => scripts.run(call, 'yarn'),
    pnpm: (call) => scripts.run(call, 'pnpm'),
    'cross-env': (call) => supervise(call, ['/usr/bin/env', ...call.args], { forward: forwardStops }),
    tini,
    'tini-static': tini,
    'dumb-init': (call) => dumbInit(call, host.viewAt(call.files.folder)),
    ...userSwitches(),
    'docker-entrypoint.sh': (call) => officialEntryPoint(call, host.viewAt(call.files.folder)),
  };
}

/** The options -s, -p, -v and -w are about orphans, the parent and the log, none of which matters in a container. */
const tiniOptions = optionTable('g e= s p= v w');

/** With glibc, tini also takes the options after the name of the program for its own. Models tini 0.19. */
function* runTini(call: ToolCall, { programs }: ProjectView): Task<number> {
  // Only an image with BusyBox has ash.
  const hasMusl =
    programs === null ? call.machine.programs?.dialect === 'busybox' : !programs.absent.includes('/bin/ash');
  const options = readOptions(call.args, tiniOptions, hasMusl);
  const signalsGroup = options.has('g') || 'TINI_KILL_PROCESS_GROUP' in call.env;
  const code = yield* supervise(call, options.operands, {
    forward: (signal, child) => child.signal(signal),
    signalsGroup,
  });
  return options.values('e').includes(String(code)) ? 0 : code;
}

const dumbInitOptions = optionTable('c,single-child r,rewrite= v,verbose');

/** Models dumb-init 1.2.5. */
function* dumbInit(call: ToolCall, view: ProjectView): Task<number> {
  const options = readOptions(call.args, dumbInitOptions, true);
  const rewrites = new Map(options.values('r').map(rewriteOf));
  const found = findProgram(options.operands[0] ?? '', view, call.env['PATH'] ?? '');
  if (found?.type === 'unexecutable' && found.error !== 'ENOEXEC')
    return yield* fails(call, `${options.operands[0]}: ${found.message}`, 2);
  const forward: Forward = (signal, child) => {
    const sent = rewrites.get(signal);
    return sent === null ? 'ignoredByInit' : child.signal(sent ?? signal);
  };
  const signalsGroup = !options.has('c') && call.env['DUMB_INIT_SETSID'] !== '0';
  return yield* supervise(call, options.operands, { forward, signalsGroup });
}

/** Parses `15:3`. The signal 0 is not passed on. */
function rewriteOf(text: string): readonly [from: string, to: string | null] {
  const [, given = '', sent = ''] = /^(\d+):(\d+)$/.exec(text) ?? [];
  const from = signalNamed(given);
  const to = signalNamed(sent);
  if (from === null || (to === null && sent !== '0')) throw new UsageError('-r expects two signal numbers, as in 15:3');
  return [from, to];
}

function* officialEntryPoint(call: ToolCall, view: ProjectView): Task<number> {
  const { args, env, files, machine } = call;
  const argv = afterEntryPoint(args, view, env['PATH'] ?? '');
  const kept = exportedByShell(env, machine.programs?.dialect ?? 'dash', files.folder);
  const dropped = Object.fromEntries(Object.keys(env).map((name) => [name, null]));
  return yield* call.run(argv, call, { ...dropped, ...kept }, call);
}
