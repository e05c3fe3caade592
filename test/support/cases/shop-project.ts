/** Writes the project of a small shop and its test, which passes unless its blueprint has a sabotage. */
import { join } from 'node:path';
import { linkPackages, temporaryProject } from '../../platform/io/user-modules/projects.ts';

const protocols = ['fetch', 'http', 'http2', 'grpc', 'tcp'] as const;
type Protocol = (typeof protocols)[number];

export interface Blueprint {
  readonly protocol: Protocol;
  /** The workload catches its errors, and looks at no status. */
  readonly isCareless: boolean;
  readonly isOnThreads?: boolean;
  /** Code of the shop for each request. It has `path`, `count` and `wasPaused`, and can return a status, or null to hang. */
  readonly handler?: string;
  readonly prelude?: string;
  readonly workload?: string;
  /** Orders per second. Default: 4. */
  readonly rate?: number;
  /** Further options of the test, as code. */
  readonly code?: string;
  readonly mailerCode?: string;
  readonly steps?: readonly object[];
  readonly options?: object;
  readonly replicas?: number;
  readonly shop?: object;
  /** Further files of the project. */
  readonly files?: Readonly<Record<string, string>>;
  readonly mailer?: object;
  readonly mailerSpec?: object;
  readonly manifests?: readonly object[];
}

export const pause = { at: '500ms', pause: 'every pod with app=shop', for: '900ms' };

const servers: Readonly<Record<Protocol, string>> = {
  fetch: `http.createServer(({ url }, response) => serve(url, (status) => response.writeHead(status).end()))`,
  get http() {
    return this.fetch;
  },
  http2: `http2.createServer(({ url }, response) => serve(url, (status) => response.writeHead(status).end()))`,
  grpc: `http2.createServer(({ url }, response) => serve(url, (status) => {
    response.addTrailers({ 'grpc-status': { 200: 0, 401: 16, 404: 5, 500: 13, 503: 14 }[status] });
    response.writeHead(200, { 'content-type': 'application/grpc' }).end();
  }))`,
  tcp: `createServer((socket) =>
    socket.on('error', () => {}).on('data', ([byte]) => serve(byte ? '/orders' : '/stock', (status) => socket.end(Buffer.of(status / 100)))))`,
};

const overHttp2 = (headers: string, status: string): string => `{
  const session = http2.connect('http://' + host + ':' + port).on('error', () => {});
  const stream = session.request({ ':method': 'POST', ':path': path, ${headers} }).on('error', () => {}).end().resume();
  try { return await ${status}; } finally { session.destroy(); }
}`;

/** Each resolves with the status. */
const clients: Readonly<Record<Protocol, string>> = {
  fetch: `(await fetch('http://' + host + ':' + port + path, { method: 'POST', headers: { connection: 'close' }, signal })).status`,
  http: `(await once(http.request({ host, port, path, method: 'POST', agent: false, signal }).end(), 'response'))[0].resume().statusCode`,
  http2: overHttp2('', `once(stream, 'response', { signal }).then(([headers]) => headers[':status'])`),
  grpc: overHttp2(
    `'content-type': 'application/grpc'`,
    `once(stream, 'trailers', { signal }).then(([fields]) => ({ 0: 200, 16: 401, 5: 404, 13: 500, 14: 503 })[fields['grpc-status']])`,
  ),
  tcp: `{
    const socket = connect(port, host);
    socket.write(Buffer.of(path === '/orders'));
    try { return 100 * (await once(socket, 'data', { signal }))[0][0]; } finally { socket.destroy(); }
  }`,
};

const imports = `import assert from 'node:assert';
import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import { connect, createServer } from 'node:net';`;

function shopOf({ protocol, handler = '', prelude = '' }: Blueprint): string {
  return `${imports}
${prelude};
let [wasPaused, isStopping, tickMs] = [false, false, performance.now()];
setInterval(() => { wasPaused ||= performance.now() - tickMs > 700; tickMs = performance.now(); }, 100);
process.on('SIGTERM', () => { isStopping = true; setTimeout(() => process.exit(), 3000); });
let count = 0;
function serve(path, reply) {
  count += 1;
  const status = (() => { ${handler}; return 200; })();
  if (status !== null) reply(status);
}
${servers[protocol]}.listen(80);`;
}

function deployment(name: string, container: object = {}, spec: object = {}, replicas = 1): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: name, ...container }], ...spec } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { replicas, selector: { matchLabels: labels }, template },
  };
}

function testOf(blueprint: Blueprint): string {
  const { protocol, isCareless, workload = `order(host)`, rate = 4, steps = [pause], options = {} } = blueprint;
  const { replicas = 1 } = blueprint;
  const manifests = [
    ...(blueprint.manifests ?? []),
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'shop' },
      spec: { selector: { app: 'shop' }, ports: [{ port: 80 }] },
    },
    deployment('mailer', blueprint.mailer, blueprint.mailerSpec),
    deployment(
      'shop',
      { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 }, ...blueprint.shop },
      {},
      replicas,
    ),
  ];
  return `${imports}
import { always, keys$ } from 'threemaster/lab';
const call = async (host, path, signal = AbortSignal.timeout(2000)) => ${clients[protocol]};
async function order(host) {
  for (const path of ['/stock', '/orders']) {
    if (${isCareless}) { await call(host, path).catch(() => {}); continue; }
    const status = await call(host, path);
    if (status !== 200) throw Object.assign(new Error('status ' + status), { response: { status } });
  }
}
const { images, ...options } = ${JSON.stringify(options)};
const files = Object.entries({ shop: 'shop.mjs', mailer: 'mailer.mjs', ...images });
let [host, port, gaveUp, count] = ['shop', 80, false, 0];
export default {
  nodes: 1, runtime: 'worker', seconds: 3, log() {},
  images: Object.fromEntries(files.map(([name, file]) => [name, new URL(file, import.meta.url)])),
  async setup(cluster) {
    await cluster.apply(${JSON.stringify(manifests)});
    await cluster.waitFor('deployment/shop', ({ status }) => status?.readyReplicas === ${replicas});
    if (${blueprint.isOnThreads}) [host, port] = ['127.0.0.1', (await cluster.publish('shop')).port];
    await cluster.sleep(500);
  },
  workloads: [{ name: 'order', rate: ${rate}, run: ({ cluster, record, signal }) => ${workload} }],
  faults: ${JSON.stringify(steps.length === 0 ? null : { steps })},
  ...options, ${blueprint.code ?? ''}
};`;
}

/** Writes a project, and returns the path of its test. */
export function build(blueprint: Blueprint): string {
  const files = {
    'shop.mjs': shopOf(blueprint),
    'mailer.mjs': blueprint.mailerCode ?? 'setInterval(() => {}, 1000);',
    'test.mjs': testOf(blueprint),
    ...blueprint.files,
  };
  const folder = temporaryProject(files);
  linkPackages(folder, 'threemaster');
  return join(folder, 'test.mjs');
}

export const blueprints: readonly Blueprint[] = protocols.flatMap((protocol) =>
  [false, true].map((isCareless) => ({ protocol, isCareless })),
);
