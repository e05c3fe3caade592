/** The containers of a CronJob have run if they have in any pod that is like it. */
import { expect, test } from 'vitest';
import { idleContainers } from '../../../src/lab/stress/core/evidence/containers.ts';
import { growthOfReads, linear, numbersBelow } from '../../support/work-growth.ts';

const metadataOf = (name: string) => ({ name, namespace: 'default', uid: name });

function cronJob(name: string, image: string) {
  const template = { spec: { containers: [{ name: 'main', image }] } };
  return { kind: 'cronjob', object: { metadata: metadataOf(name), spec: { jobTemplate: { spec: { template } } } } };
}

function finishedPod(name: string, image: string) {
  const status = { containerStatuses: [{ name: 'main', state: { terminated: { exitCode: 0 } } }] };
  return { metadata: metadataOf(name), spec: { containers: [{ name: 'main', image }] }, status };
}

test('a pod stands for a CronJob only if a container has the same name and image', () => {
  const owners = [cronJob('backup', 'backup:v1'), cronJob('report', 'report:v1')];
  const idle = idleContainers({ owners, pods: [finishedPod('by-hand', 'backup:v1')] }, []);
  expect(idle.map(({ text }) => text)).toEqual([expect.stringContaining('main of cronjob/report has not run')]);
});

test('ten times the CronJobs and pods need ten times the reads of pods', () => {
  const growth = growthOfReads(20, (size, counted) => {
    const names = numbersBelow(size).map((index) => `job-${index}`);
    const pods = names.map((name) => counted(finishedPod(`pod-of-${name}`, name)));
    expect(idleContainers({ owners: names.map((name) => cronJob(name, name)), pods }, [])).toEqual([]);
  });
  expect(growth).toBeLessThan(linear);
});
