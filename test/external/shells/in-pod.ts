/** Runs an entry point in a pod. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from '../../../src/index.ts';
import { baseImages, type EntryPoint, graceSeconds, type Outcome, outcomeOf, writeProject } from './entry-point.ts';

export function writeImage(folder: string, given: EntryPoint): void {
  const { shell, command, signal = 'SIGTERM' } = given;
  const installs = `RUN ${shell === 'busybox' ? 'apk add' : 'apt-get install'} bash tini dumb-init && npm install -g pnpm yarn`;
  const lines = [`FROM ${baseImages[shell]}`, installs, 'WORKDIR /app', 'COPY . .', `STOPSIGNAL ${signal}`];
  writeProject(folder, given);
  writeFileSync(join(folder, 'Dockerfile'), [...lines, `ENTRYPOINT ${JSON.stringify(command)}`].join('\n'));
}

/** `name` is that of the pod and its image. The outcome has the whole log, which explains a difference. */
export async function outcomeInPod(
  cluster: Cluster,
  name: string,
  given: EntryPoint,
): Promise<Outcome & { readonly log: string }> {
  const pod = `pod/${name}`;
  const env = Object.entries(given.env ?? {}).map(([key, value]) => ({ name: key, value }));
  await cluster.apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: graceSeconds,
      containers: [{ name, image: name, env }],
    },
  });
  const endOf = ({ status }) => status.containerStatuses?.[0]?.state.terminated;
  const options = { timeoutMs: 60_000 };
  if (given.signal !== undefined) {
    await cluster.waitFor(pod, ({ status }) => status.phase !== 'Pending', options);
    const isServing = async () => (await cluster.podLog(pod)).includes('serving\n');
    while (!(await isServing()) && endOf(await cluster.api.get(pod)) === undefined) await cluster.sleep(100);
    // This stops the pod as its deletion would, but keeps its log.
    await cluster.api.patch(pod, { spec: { activeDeadlineSeconds: 1 } });
  }
  const { exitCode, reason, message = '' } = endOf(await cluster.waitFor(pod, (each) => !!endOf(each), options));
  const log = (await cluster.podLog(pod)) + message;
  await cluster.api.delete(pod);
  return { log, ...outcomeOf(given, reason === 'StartError' ? 'cannot start' : exitCode, log, '/app') };
}
