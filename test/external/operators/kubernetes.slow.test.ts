/**
 * Programs of Kubernetes as subjects of `lab operator`. They are right, so each alarm is a false one. Method: the
 * program replaces its twin in the cluster, and gets every fault.
 */
import { resolve } from 'node:path';
import { test } from 'vitest';
import { exploreCrashes } from '../../../src/lab.ts';
import { findProgram } from '../../support/installed.ts';

const find = (name: string) =>
  findProgram(resolve(process.env['PEERS'] ?? '/PEERS', 'kubernetes/bin', name), 'export PEERS=$(.ci/peers)');
const [manager, scheduler] = [find('kube-controller-manager'), find('kube-scheduler')];
const flags = ['--kubeconfig={kubeconfig}', '--secure-port=0', '--leader-elect=false'];
const timeout = 900_000;

function workload(kind: string, replicas: number) {
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind, metadata: { name: 'web' }, spec };
}

test.runIf(manager).concurrent('the statefulset controller survives every fault', { timeout }, async ({ expect }) => {
  const report = await exploreCrashes({
    program: [String(manager), '--controllers=statefulset', ...flags],
    cluster: { controllers: ['*', '-statefulset-controller'] },
    scenario: [workload('StatefulSet', 1)],
    settleMs: 5_000,
  });
  expect(report.outcome, report.text).toBe('ok');
  expect(report.hit).toBeGreaterThan(15);
});

test.runIf(scheduler).concurrent('kube-scheduler survives every fault', { timeout }, async ({ expect }) => {
  const report = await exploreCrashes({
    program: [String(scheduler), ...flags],
    cluster: { scheduler: false, nodes: 2 },
    scenario: [workload('Deployment', 1)],
    settleMs: 5_000,
  });
  expect(report.outcome, report.text).toBe('ok');
  expect(report.hit).toBeGreaterThan(6);
});
