/** Runs an entry point with the real programs, as the first process of a PID namespace. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type EntryPoint, graceSeconds, type Outcome, outcomeOf, writeProject } from './entry-point.ts';

/** Without a network, no package manager can look for updates or packages. */
const unshare = ['--map-root-user', '--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];

export function hasNamespaces(): boolean {
  const { status, stderr, error } = spawnSync('unshare', [...unshare, 'true'], { encoding: 'utf8' });
  if (status !== 0 && process.env['REQUIRE_PROGRAMS'] === 'yes')
    throw new Error(`unshare fails, and with REQUIRE_PROGRAMS=yes its tests are not skipped: ${error ?? stderr}`);
  return status === 0;
}

/** Does what a container runtime does. Unlike `execvp` of C, Python's does not give a file without `#!` to a shell. */
const runtime = `import json, os, signal, sys
shell, env, command = json.loads(sys.argv[1])
if os.spawnlp(os.P_WAIT, 'mount', 'mount', '--bind', shell, '/bin/sh'): sys.exit('cannot mount the shell')
signal.signal(signal.SIGPIPE, signal.SIG_DFL)
try: os.execvpe(command[0], command, env)
except OSError: print('cannot start')`;

/** Behaves as the entry point of the official image of Node.js, which is no package. */
const officialEntryPoint = `#!/bin/sh
case $1 in -*) exec node "$@" ;; esac
if [ -z "$(command -v "$1")" ]; then exec node "$@"; fi
if [ -f "$1" ] && [ ! -x "$1" ]; then exec node "$@"; fi
exec "$@"
`;

/** `root` is a folder that does not exist yet, and `shell` is the path of the program that becomes `/bin/sh`. */
export async function outcomeOnLinux(given: EntryPoint, root: string, shell: string): Promise<Outcome> {
  const folder = join(root, 'app');
  const home = join(root, 'home');
  writeProject(folder, given);
  mkdirSync(join(folder, 'node_modules/.bin'));
  symlinkSync('../tool/run-cli.js', join(folder, 'node_modules/.bin/tool'));
  mkdirSync(home);
  writeFileSync(join(home, 'docker-entrypoint.sh'), officialEntryPoint, { mode: 0o755 });
  writeFileSync(join(home, '.npmrc'), 'update-notifier=false\noffline=true\nmanage-package-manager-versions=false\n');
  writeFileSync(join(home, '.yarnrc'), 'disable-self-update-check true\n');
  const others = (process.env['PATH'] ?? '').split(':').filter((each) => !each.includes('node_modules'));
  const env = { PATH: [home, dirname(process.execPath), ...others].join(':'), HOME: home, ...given.env };
  const request = JSON.stringify([shell, env, given.command]);
  const child = spawn('unshare', [...unshare, 'python3', '-I', '-S', '-c', runtime, request], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let output = '';
  let grace: NodeJS.Timeout | undefined;
  let isKilled = false;
  child.stdout.on('data', (chunk) => {
    output += chunk;
    if (given.signal === undefined || grace !== undefined || !output.includes('serving\n')) return;
    const first = Number(readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8'));
    if (first <= 1) return;
    process.kill(first, given.signal);
    grace = setTimeout(() => (isKilled = process.kill(first, 'SIGKILL')), graceSeconds * 1_000);
  });
  const [exitCode] = await once(child, 'close').finally(() => clearTimeout(grace));
  return outcomeOf(given, isKilled ? 137 : output === 'cannot start\n' ? 'cannot start' : exitCode, output, folder);
}
