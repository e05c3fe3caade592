/** Ways to start a service, for a comparison of what a stop signal does to each. */
import { join } from 'node:path';
import type { Cluster } from '../../../src/index.ts';
import { podLog } from '../pod-log.ts';

const signalProject = {
  'package.json': JSON.stringify({
    name: 'app',
    scripts: { start: 'node app.js', direct: 'exec node app.js', both: 'node step.js && node app.js' },
  }),
  'app.js': `for (const signal of ['SIGTERM', 'SIGINT'])
      if (!process.env.DEAF) process.on(signal, () => setTimeout(() => process.exit(signal === 'SIGINT' ? 8 : 7), 1000));
    setInterval(() => {}, 1000);
    console.log('running');`,
  'step.js': '',
  'plain.sh': 'node app.js\n',
  'exec.sh': 'set -e\nexec 2>&1\nexport MODE=prepared\nexec "$@"\n',
  'forward.sh': 'trap \'kill -TERM "$pid"\' TERM\nnode app.js &\npid=$!\nwait "$pid"\nwait "$pid"\n',
  'impatient.sh': 'trap \'kill "$pid"\' TERM\nnode app.js & pid=$!\nwait "$pid"\n',
  'foreground.sh': "trap 'exit 9' TERM\nnode app.js\n",
  'prefixed.sh': "trap 'exit 9' SIGTERM\nnode app.js & wait\n",
  'function.sh': 'stop() { kill -INT $pid; wait $pid; exit $?; }\ntrap stop TERM\nMODE=1 node app.js & pid=$!\nwait\n',
};

export interface SignalCase {
  readonly command: readonly string[];
  /** The program has no handler. */
  readonly isDeaf?: boolean;
  readonly signal?: string;
}

const line = (script: string): readonly string[] => ['sh', '-c', script];

/** `sh` is the shell of the base image. */
export const shellCases: readonly SignalCase[] = [
  { command: line('node app.js') },
  { command: line('node app.js'), isDeaf: true },
  { command: line('node app.js'), signal: 'SIGINT' },
  { command: line('exec node app.js') },
  { command: line('MODE=1 node app.js 2>&1') },
  { command: line('node step.js && node app.js') },
  { command: line('node step.js\nnode app.js\n') },
  { command: line('node step.js\nnode app.js') },
  { command: line('if true; then node app.js; fi') },
  { command: line('node app.js; true') },
  { command: line('node app.js | cat') },
  { command: line('trap true HUP; node app.js') },
  { command: line('env MODE=1 sh exec.sh node app.js') },
  ...['plain', 'forward', 'impatient', 'foreground', 'prefixed', 'function'].map((name) => ({
    command: ['sh', `${name}.sh`],
  })),
  { command: ['sh', 'exec.sh', 'node', 'app.js'] },
  { command: ['tini', '--', 'node', 'app.js'], isDeaf: true },
  { command: ['tini', '--', ...line('node app.js')] },
  { command: ['tini', '--', 'sh', 'foreground.sh'] },
  { command: ['tini', '-g', '--', 'sh', 'foreground.sh'] },
  { command: ['dumb-init', 'sh', 'foreground.sh'] },
  { command: ['npm', 'start'] },
  { command: ['npm', 'run', 'direct'] },
  { command: ['npm', 'run', 'both'] },
  { command: ['yarn', 'start'] },
  { command: ['yarn', 'direct'] },
  { command: ['pnpm', 'start'] },
  { command: ['pnpm', 'direct'] },
];

export const baseImages = {
  dash: 'node:24',
  busybox: 'node:24-alpine',
  bash: 'registry.access.redhat.com/ubi9/nodejs-22',
};

export const graceSeconds = 4;

function dockerfileOf(base: string, { command, isDeaf, signal = 'SIGTERM' }: SignalCase): string {
  return `FROM ${base}\nWORKDIR /app\nCOPY . .\nENV DEAF="${isDeaf ? 'yes' : ''}"\nSTOPSIGNAL ${signal}\nCMD ${JSON.stringify(command)}\n`;
}

/** Returns the files and the option `images` for one Dockerfile per case. */
export function imagesOf(base: string, cases: readonly SignalCase[]) {
  const files = Object.fromEntries(cases.map((each, index) => [`Dockerfile.${index}`, dockerfileOf(base, each)]));
  const imagesIn = (folder: string) =>
    Object.fromEntries(cases.map((_, index) => [`case-${index}`, join(folder, `Dockerfile.${index}`)]));
  return { files: { ...signalProject, ...files }, imagesIn };
}

/** The codes of launchers after a signal differ between their versions. */
export function outcomeOf(exitCode: number): string {
  return { 7: 'handled', 8: 'interrupted', 9: 'trapped', 137: 'killed' }[exitCode] ?? 'ended';
}

/** Starts a pod, deletes it once its program runs, and resolves with how its container has ended. */
export async function outcomeInPod(
  cluster: Cluster,
  name: string,
  container: object = {},
  pod: object = {},
): Promise<string> {
  const spec = {
    containers: [{ name, image: name, ...container }],
    terminationGracePeriodSeconds: graceSeconds,
    ...pod,
  };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name, finalizers: ['example.com/keep'] }, spec });
  await cluster.waitFor(`pod/${name}`, 'Ready', { timeoutMs: 60_000 });
  while (!(await podLog(cluster, name)).includes('running')) await cluster.sleep(100);
  await cluster.api.delete(`pod/${name}`);
  const endOf = ({ status }) => status.containerStatuses[0].state.terminated;
  return outcomeOf(endOf(await cluster.waitFor(`pod/${name}`, (each) => endOf(each) !== undefined)).exitCode);
}
