/**
 * Published servers start unmodified, by the commands of their manuals, and a seed repeats their run. PUBLISHED names
 * the folder in which `.ci/published` has installed them.
 */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../src/index.ts';
import { temporaryProject } from '../platform/io/user-modules/projects.ts';
import { podLog } from '../support/pod-log.ts';

interface Server {
  readonly container: object;
  /** A path of port 8080 that succeeds only if the server has found its configuration. */
  readonly path: string;
  readonly log: RegExp;
}

const installed = process.env['PUBLISHED'];

const files = {
  'package.json': JSON.stringify({ scripts: { start: 'json-server --host 0.0.0.0 --port $PORT db.json' } }),
  'db.json': '{ "lamps": [{ "id": 7 }] }',
  'server.js': `const app = require('express')().get('/lamps', (_, response) => response.send('on'));
    const tracer = require('@opentelemetry/api').trace.getTracer('server');
    require('node:http').createServer((...all) => tracer.startActiveSpan('request', () => app(...all))).listen(8080);`,
  'tracing.js': `const { NodeSDK } = require('@opentelemetry/sdk-node');
    const { ExpressInstrumentation } = require('@opentelemetry/instrumentation-express');
    new NodeSDK({ instrumentations: [new ExpressInstrumentation()] }).start();`,
};

const configuration = {
  'settings.js': "module.exports = { uiPort: 8080, httpAdminRoot: '/editor', telemetry: { enabled: false } };",
  'verdaccio.yaml': JSON.stringify({
    storage: '/data/storage',
    listen: '0.0.0.0:8080',
    uplinks: {},
    auth: { htpasswd: { file: '/data/htpasswd' } },
    log: { type: 'stdout', format: 'pretty', level: 'http' },
  }),
};

const env = (variables: Record<string, string>) => Object.entries(variables).map(([name, value]) => ({ name, value }));
const servers: Readonly<Record<string, Server>> = {
  'json-server, by npm start in /app': {
    container: { command: ['npm', 'start'], workingDir: '/app', env: env({ PORT: '8080' }) },
    path: '/lamps/7',
    log: /Loading db\.json/,
  },
  'Node-RED, with settings from a ConfigMap': {
    container: { command: ['node-red', '--userDir', '/data', '--settings', '/config/settings.js'] },
    path: '/editor/settings',
    log: /Settings file +: \/config\/settings\.js/,
  },
  'Verdaccio, which logs through pino': {
    container: { command: ['verdaccio'], args: ['--config', '/config/verdaccio.yaml'] },
    path: '/-/ping',
    log: /http address/,
  },
  'Express, traced by OpenTelemetry': {
    container: {
      env: env({
        NODE_OPTIONS: '--require ./tracing.js',
        OTEL_TRACES_EXPORTER: 'console',
        OTEL_BSP_SCHEDULE_DELAY: '100',
        OTEL_METRICS_EXPORTER: 'none',
        OTEL_LOGS_EXPORTER: 'none',
      }),
    },
    path: '/lamps',
    log: /instrumentation-express/,
  },
};

async function serve(project: string, { container, path }: Server, mode: object) {
  const images = { server: join(project, 'server.js') };
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', images, ...mode });
  const metadata = { name: 'server' };
  const volumes = [
    { name: 'config', configMap: metadata },
    { name: 'data', emptyDir: {} },
  ];
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  const readinessProbe = { httpGet: { path, port: 8080 }, periodSeconds: 1, successThreshold: 2 };
  const containers = [{ name: 'server', image: 'server', volumeMounts, readinessProbe, ...container }];
  await cluster.apply([
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: configuration },
    { apiVersion: 'v1', kind: 'Pod', metadata, spec: { restartPolicy: 'Never', containers, volumes } },
  ]);
  const isOver = ({ status }) => /Failed|Succeeded/.test(status.phase) || status.containerStatuses?.[0].ready === true;
  const { status } = await cluster.waitFor('pod/server', isOver, { timeoutMs: 90_000 });
  const log = await podLog(cluster, 'server');
  expect(status.phase, log).toBe('Running');
  return { log, hash: 'simulated' in mode ? cluster.traceHash() : null };
}

function project(): string {
  const folder = temporaryProject(files);
  symlinkSync(join(installed, 'node_modules'), join(folder, 'node_modules'), 'junction');
  return folder;
}

describe.runIf(installed !== undefined).each(Object.entries(servers))('%s', (_, server) => {
  test('serves in simulation, and repeats', async () => {
    const folder = project();
    const { log, hash } = await serve(folder, server, { simulated: { seed: 1 } });
    expect(log).toMatch(server.log);
    expect((await serve(folder, server, { simulated: { seed: 1 } })).hash).toBe(hash);
  });

  test('serves on threads', async () => {
    await serve(project(), server, {});
  });
});
