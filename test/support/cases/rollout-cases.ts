/** Programs and manifests for rollouts, which run in simulation, on threads and in Linux containers. */
import type { Cluster } from '../../../src/index.ts';

const server = (onSigterm: string): string => `import { createServer } from 'node:http';
  let status = 200;
  const server = createServer((_, response) => response.writeHead(status).end('ok')).listen(80);
  process.on('SIGTERM', () => { ${onSigterm} });`;

export const servers = {
  closing: server('server.close()'),
  exiting: server('process.exit()'),
  unavailable: server('status = 503; setTimeout(() => server.close(), 2000)'),
};

const labels = { app: 'web' };
const selector = { matchLabels: labels };
const metadata = { name: 'web' };

export const budget = {
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata,
  spec: { maxUnavailable: 1, selector },
};

export function web(container: object = {}, spec: object = {}) {
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: 'web', image: 'web', ...container }], ...spec },
  };
  return [
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { replicas: 2, selector, template } },
  ];
}

export const sigtermProject = {
  'package.json': JSON.stringify({ scripts: { start: 'node app.mjs', direct: 'exec node app.mjs' } }),
  'app.mjs': `if (process.env.HANDLER === 'exit') process.on('SIGTERM', () => process.exit(7));
    if (process.env.HANDLER === 'raise') process.once('SIGTERM', () => process.kill(process.pid, 'SIGTERM'));
    setInterval(() => {}, 1000);
    console.log('running');`,
};

const node = ['node', 'app.mjs'];

/** The outcomes are those of Linux with Debian's shells. `ended`: at once, but not by the handler. */
export const sigtermCases = [
  { name: 'plain', command: node, handler: '', outcome: 'killed' },
  { name: 'handler', command: node, handler: 'exit', outcome: 'handled' },
  { name: 'raised-again', command: node, handler: 'raise', outcome: 'killed' },
  { name: 'shared', command: node, handler: '', shareProcessNamespace: true, outcome: 'ended' },
  { name: 'tini', command: ['tini', '--', ...node], handler: '', outcome: 'ended' },
  { name: 'tini-handler', command: ['tini', '--', ...node], handler: 'exit', outcome: 'handled' },
  { name: 'tini-sh', command: ['tini', '--', 'sh', '-c', 'node app.mjs'], handler: 'exit', outcome: 'ended' },
  { name: 'sh', command: ['sh', '-c', 'node app.mjs'], handler: 'exit', outcome: 'killed' },
  { name: 'sh-exec', command: ['sh', '-c', 'exec node app.mjs'], handler: 'exit', outcome: 'handled' },
  { name: 'bash', command: ['bash', '-c', 'node app.mjs'], handler: '', outcome: 'killed' },
  { name: 'npm', command: ['npm', 'start'], handler: 'exit', outcome: 'ended' },
  { name: 'npm-exec', command: ['npm', 'run', 'direct'], handler: 'exit', outcome: 'handled' },
];

/** Starts a pod, deletes it, and resolves with how its container has ended. */
export async function sigtermOutcome(
  cluster: Cluster,
  image: string,
  given: (typeof sigtermCases)[number],
): Promise<string> {
  const { name, command, handler, shareProcessNamespace = false } = given;
  const containers = [{ name, image, command, env: [{ name: 'HANDLER', value: handler }] }];
  const spec = { containers, shareProcessNamespace, terminationGracePeriodSeconds: 3 };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name, finalizers: ['example.com/keep'] }, spec });
  await cluster.waitFor(`pod/${name}`, 'Ready', { timeoutMs: 120_000 });
  while (!(await cluster.podLog(`pod/${name}`)).includes('running')) await cluster.sleep(100);
  await cluster.api.delete(`pod/${name}`);
  const endOf = ({ status }) => status.containerStatuses[0].state.terminated;
  const { exitCode } = endOf(await cluster.waitFor(`pod/${name}`, (pod) => endOf(pod) !== undefined));
  await cluster.api.patch(`pod/${name}`, { metadata: { finalizers: null } });
  return { 7: 'handled', 137: 'killed' }[exitCode] ?? 'ended';
}
