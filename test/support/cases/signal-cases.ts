/** Ways to start a service, for tests of what a stop signal does to each. */
import { join } from 'node:path';
import type { Cluster } from '../../../src/index.ts';
import { podLog } from '../pod-log.ts';

const signalProject = {
  'package.json': JSON.stringify({
    name: 'app',
    scripts: { start: 'node app.js' },
  }),
  'app.js': `for (const signal of ['SIGTERM', 'SIGINT'])
      if (!process.env.DEAF) process.on(signal, () => setTimeout(() => process.exit(signal === 'SIGINT' ? 8 : 7), 1000));
    setInterval(() => {}, 1000);
    console.log('running');`,
  'step.js': '',
  'forward.sh': 'trap \'kill -TERM "$pid"\' TERM\nnode app.js &\npid=$!\nwait "$pid"\nwait "$pid"\n',
};

interface SignalCase {
  readonly command: readonly string[];
  /** The program has no handler. */
  readonly isDeaf?: boolean;
  readonly signal?: string;
}

export const baseImages = {
  dash: 'node:26-bookworm',
  busybox: 'node:26-alpine',
  bash: 'registry.access.redhat.com/ubi9/nodejs-26',
};

const graceSeconds = 4;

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
function outcomeOf(exitCode: number): string {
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
