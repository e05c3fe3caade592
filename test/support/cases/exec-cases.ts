/** What `cluster.exec` does in every runtime that runs code. */
import { expect } from 'vitest';
import { type Cluster, ExecError } from '../../../src/index.ts';

export const execProject = {
  'package.json': JSON.stringify({ name: 'app', scripts: { migrate: 'node migrate.js' } }),
  'server.js': 'setInterval(() => {}, 1000);',
  'long.js': "process.stdout.write('€'.repeat(4e6));",
  'migrate.js': `console.log(process.env.STAGE, JSON.stringify(process.argv.slice(2)));
    console.error('schéma');
    if (process.argv[2] === 'fail') console.error(process.env.PASSWORD), process.exitCode = 3;`,
};

const password = 'sesame-4711-open';

/** `container` runs the server of `execProject`. */
export async function deployForExec(cluster: Cluster, container: object): Promise<void> {
  const labels = { app: 'app' };
  const env = [
    { name: 'STAGE', value: 'test' },
    { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'app', key: 'password' } } },
  ];
  const spec = { terminationGracePeriodSeconds: 0, containers: [{ name: 'app', image: 'app', env, ...container }] };
  await cluster.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'app' }, stringData: { password } });
  await cluster.apply({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'app' },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
  await cluster.waitFor('deployment/app', ({ status }) => status?.readyReplicas === 1);
}

export async function checkExec(cluster: Cluster, run = (script: string) => ['node', script]): Promise<void> {
  const [{ metadata }] = await cluster.api.list('pods');
  const migrate = run('migrate.js');
  for (const pod of [metadata.name, `pod/${metadata.name}`, 'deployment/app'])
    expect(await cluster.exec(pod, [...migrate, 'a b', ''])).toEqual({
      stdout: 'test ["a b",""]\n',
      stderr: 'schéma\n',
    });

  const failure = await cluster.exec('deployment/app', [...migrate, 'fail']).catch((error) => error);
  expect(failure).toBeInstanceOf(ExecError);
  expect(failure).toMatchObject({ exitCode: 3, stdout: 'test ["fail"]\n', stderr: `schéma\n${password}\n` });
  expect(failure.message).toMatch(/has ended with the exit code 3\n.*schéma/s);
  expect(failure.message).not.toContain(password);

  const long = await cluster.exec('deployment/app', run('long.js'));
  expect(long.stdout === '€'.repeat(4e6)).toBe(true);
  await expect(cluster.exec('deployment/app', ['no-such-program'])).rejects.toThrow(/no-such-program/);
  await expect(cluster.exec('deployment/app', migrate, { container: 'x' })).rejects.toThrow('choose one of app');
  await expect(cluster.exec('deployment/app', run('server.js'), { timeoutMs: 1_000 })).rejects.toMatchObject({
    status: { code: 504 },
    message: expect.stringMatching(/^Timed out after 1000 ms waiting for the command .* It may have run/),
  });
}
