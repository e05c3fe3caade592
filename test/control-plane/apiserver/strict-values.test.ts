/** Errors of programs that a real cluster refuses are refused here, too. */
import { expect, test } from 'vitest';
import { timeZoneNamed } from '../../../src/kubernetes/kinds/cronjob/time-zone.ts';
import { Harness } from './harness.ts';

const leases = 'coordination.k8s.io/v1/default/leases';
const deployments = 'apps/v1/default/deployments';
/** Of a client; the cluster's own parts write what is right. */
const client = { credentials: { type: 'bearer', token: 'secret' }, parameters: { dryRun: 'All' } } as const;
const containers = [{ name: 'c', image: 'x' }];
const template = { metadata: { labels: { a: 'b' } }, spec: { containers } };

test.each([
  ['2031-05-06T07:08:09.101Z', '".101Z" as ".000000"'],
  ['2031-05-06T07:08:09Z', '"Z" as ".000000"'],
  ['2031-05-06T07:08:09.101112131+02:00', '"131+02:00" as "Z07:00"'],
])('a time with microseconds has six digits for them, unlike %s', (renewTime, problem) => {
  const harness = new Harness();
  const response = harness.create(leases, { metadata: { name: 'a' }, spec: { renewTime } }, client);
  expect(response.status).toBe(400);
  expect(response.body.message).toContain(
    `parsing time "${renewTime}" as "2006-01-02T15:04:05.000000Z07:00": cannot parse ${problem}`,
  );
});

const layout = ' as "2006-01-02T15:04:05Z07:00": cannot parse';

test.each([
  ['text', `${layout} "text" as "2006"`],
  ['2031-05-06', `${layout} "" as "T"`],
  ['2031-05-06 07:08:09Z', `${layout} " 07:08:09Z" as "T"`],
  ['2031-05-06T07:08:09', `${layout} "" as "Z07:00"`],
  ['2031-05-06T07:08:09Z ', ': extra text: " "'],
  ['2031-13-06T07:08:09Z', ': month out of range'],
  ['2031-02-29T07:08:09Z', ': day out of range'],
  ['2031-05-06T24:00:00Z', ': hour out of range'],
])('%j is not a valid time', (firstTimestamp, problem) => {
  const response = new Harness().create('core/v1/default/events', { metadata: { name: 'a' }, firstTimestamp }, client);
  expect(response.body.message).toContain(`parsing time "${firstTimestamp}"${problem}`);
});

test.each(['4.0', '4e0', '4.5', '40E-1'])('%s is not a valid integer', (replicas) => {
  const harness = new Harness();
  const spec = JSON.stringify({ selector: { matchLabels: { a: 'b' } }, template }).slice(1);
  const response = harness.create(
    deployments,
    `{"metadata":{"name":"a"},"spec":{"replicas":${replicas},${spec}}`,
    client,
  );
  expect(response.status).toBe(400);
  expect(response.body.message).toContain(
    `json: cannot unmarshal number ${replicas} into Go struct field DeploymentSpec.spec.replicas of type int32`,
  );
});

test('time zone names are case-sensitive', () => {
  const links =
    'UTC GMT Etc/GMT+5 EST5EDT US/Eastern GB-Eire NZ-CHAT W-SU America/Port-au-Prince Africa/Dar_es_Salaam Asia/Calcutta America/Knox_IN PRC';
  for (const name of [...Intl.supportedValuesOf('timeZone'), ...links.split(' ')])
    expect([name, timeZoneNamed(name) !== undefined]).toEqual([name, true]);
  for (const name of ['asia/tokyo', 'EUROPE/ROME', 'utc', 'Utc', 'america/New_York'])
    expect(timeZoneNamed(name) !== undefined).toBe(false);
});

test('a port that a new Service offers over two protocols has one node port', () => {
  const harness = new Harness();
  const ports = [
    { name: 'a', port: 53, protocol: 'UDP' },
    { name: 'b', port: 53, protocol: 'TCP' },
    { name: 'c', port: 80 },
  ];
  const nodePorts = (name: string, given: readonly object[]): readonly number[] => {
    const { body } = harness.create('core/v1/default/services', {
      metadata: { name },
      spec: { type: 'NodePort', ports: given },
    });
    return body.spec.ports.map(({ nodePort }: { readonly nodePort: number }) => nodePort);
  };
  const [first, second, third] = nodePorts('free', ports);
  expect([first === second, first === third]).toEqual([true, false]);
  expect(nodePorts('chosen', [ports[0] as object, { ...ports[1], nodePort: 30_123 }])).toEqual([30_123, 30_123]);
});

test('the status of a condition that a job ignores is True', () => {
  const harness = new Harness();
  const podFailurePolicy = { rules: [{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget' }] }] };
  const spec = { podFailurePolicy, template: { spec: { restartPolicy: 'Never', containers } } };
  const job = harness.create('batch/v1/default/jobs', { metadata: { name: 'a' }, spec }).body;
  expect(job.spec.podFailurePolicy.rules[0].onPodConditions).toEqual([{ type: 'DisruptionTarget', status: 'True' }]);
});

test('a scale has columns of its own', () => {
  const harness = new Harness();
  harness.create(deployments, {
    metadata: { name: 'a' },
    spec: { replicas: 2, selector: { matchLabels: { a: 'b' } }, template },
  });
  const table = harness.get(`${deployments}/a/scale`, { output: 'table' }).body;
  expect(table.columnDefinitions.map(({ name }: { readonly name: string }) => name)).toEqual([
    'Name',
    'Desired',
    'Available',
    'Age',
  ]);
  expect(table.rows[0].cells.slice(0, 3)).toEqual(['a', 2, 0]);
});
