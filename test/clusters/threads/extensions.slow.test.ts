/**
 * Goal: an extension API server that was written for Kubernetes works here. Method: a server with node:https in this
 * process, which only trusts the certificate authority in the ConfigMap of the cluster. Clients use HTTPS, and the
 * leading master is killed.
 */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { connect } from 'node:http2';
import { createServer, request as openRequest, type Server } from 'node:https';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { CoreV1Api, CustomObjectsApi, KubeConfig, Watch } from '@kubernetes/client-node';
import { afterEach, expect, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { Cluster, type InstalledServer } from '../../../src/index.ts';

type Tree = ReturnType<typeof JSON.parse>;

const group = 'wardle.example.com';
const version = 'v1alpha1';
const path = `/apis/${group}/${version}`;
const registration = {
  apiVersion: 'apiregistration.k8s.io/v1',
  kind: 'APIService',
  metadata: { name: `${version}.${group}` },
  spec: {
    service: { namespace: 'wardle', name: 'api' },
    insecureSkipTLSVerify: true,
    group,
    version,
    groupPriorityMinimum: 1000,
    versionPriority: 15,
  },
};

let cluster: Cluster | undefined;
let server: Server | undefined;

afterEach(async () => {
  server?.closeAllConnections();
  server?.close();
  await cluster?.stop();
  [cluster, server] = [undefined, undefined];
});

function configOf(started: Cluster): KubeConfig {
  const config = new KubeConfig();
  config.loadFromFile(started.kubeconfigPath);
  return config;
}

/** Flunders in memory, and what their server was notified of those who asked for them. */
class Flunders {
  readonly #trust: Tree;
  readonly #items = new Map<string, Tree>();
  readonly #watchers = new Set<ServerResponse>();
  readonly callers: Tree[] = [];

  /** `trust`: the data of the ConfigMap extension-apiserver-authentication. */
  constructor(trust: Tree) {
    this.#trust = trust;
  }

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (!this.#isFrontProxy(request)) return send(response, 401, { kind: 'Status', code: 401 });
    const { method, url = '', headers } = request;
    if (url === path) return send(response, 200, discovery);
    if (!url.startsWith(`${path}/namespaces/default/flunders`))
      return send(response, 404, { kind: 'Status', code: 404 });
    this.callers.push(headers);
    if (url.includes('watch=')) {
      response.writeHead(200, { 'content-type': 'application/json' });
      response.flushHeaders();
      this.#watchers.add(response);
      return undefined;
    }
    if (method !== 'POST') {
      const items = [...this.#items.values()];
      return send(response, 200, { kind: 'FlunderList', apiVersion: `${group}/${version}`, metadata: {}, items });
    }
    const object = JSON.parse(Buffer.concat(await request.toArray()).toString('utf8')) as Tree;
    this.#items.set(object.metadata.name, object);
    for (const watcher of this.#watchers) watcher.write(`${JSON.stringify({ type: 'ADDED', object })}\n`);
    return send(response, 201, object);
  }

  #isFrontProxy({ socket }: IncomingMessage): boolean {
    const { raw, subject } = (socket as TLSSocket).getPeerCertificate();
    if (raw === undefined) return false;
    const authority = new X509Certificate(this.#trust['requestheader-client-ca-file']);
    const names = JSON.parse(this.#trust['requestheader-allowed-names']) as string[];
    return new X509Certificate(raw).verify(authority.publicKey) && names.includes(String(subject.CN));
  }
}

const verbs = ['create', 'get', 'list', 'watch'];
const discovery = {
  kind: 'APIResourceList',
  apiVersion: 'v1',
  groupVersion: `${group}/${version}`,
  resources: [{ name: 'flunders', singularName: 'flunder', namespaced: true, kind: 'Flunder', verbs }],
};

function send(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(JSON.stringify(body));
}

async function serve(
  { certificateDirectory, host, port }: InstalledServer,
  listener: (request: IncomingMessage, response: ServerResponse) => void,
): Promise<void> {
  const [cert, key] = await Promise.all(
    ['tls.crt', 'tls.key'].map((name) => readFile(join(certificateDirectory, name), 'utf8')),
  );
  server = createServer({ cert, key, requestCert: true, rejectUnauthorized: false }, listener);
  server.listen({ host, port });
  await once(server, 'listening');
}

const flunders = { group, version, namespace: 'default', plural: 'flunders' };

function flunder(name: string): object {
  return { apiVersion: `${group}/${version}`, kind: 'Flunder', metadata: { name } };
}

test("an extension API server receives the user's identity and stays reachable after a failover", async () => {
  cluster = await Cluster.start({ masters: 3, nodes: 0 });
  const config = configOf(cluster);
  const name = 'extension-apiserver-authentication';
  const { data } = await config.makeApiClient(CoreV1Api).readNamespacedConfigMap({ namespace: 'kube-system', name });
  const installed = await cluster.extensions.install(registration);
  const store = new Flunders(data);
  await serve(installed, (request, response) => void store.answer(request, response));
  await cluster.waitFor(`apiservice/${version}.${group}`, 'Available');

  const custom = config.makeApiClient(CustomObjectsApi);
  expect(await custom.createNamespacedCustomObject({ ...flunders, body: flunder('one') })).toMatchObject(
    flunder('one'),
  );
  expect(store.callers[0]).toMatchObject({ 'x-remote-user': 'kubernetes-admin' });
  expect(store.callers[0]['x-remote-group']).toContain('system:masters');
  expect(store.callers[0]).not.toHaveProperty('authorization');

  await (await cluster.leader()).kill();
  let watched = (_name: string): void => {};
  const seen = new Promise<string>((resolve) => (watched = resolve));
  const watch = await new Watch(config).watch(
    `${path}/namespaces/default/flunders`,
    {},
    (_type, object: Tree) => watched(object.metadata.name),
    () => {},
  );
  await custom.createNamespacedCustomObject({ ...flunders, body: flunder('two') });
  expect(await seen).toBe('two');
  watch.abort();
  const { items } = (await custom.listNamespacedCustomObject(flunders)) as Tree;
  expect(items.map(({ metadata }: Tree) => metadata.name)).toEqual(['one', 'two']);
});

test('a bad response from the server reaches the client as a Status', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 0 });
  const config = configOf(cluster);
  const installed = await cluster.extensions.install(registration);
  const responses: readonly (readonly [number, object, string])[] = [
    [999, {}, 'error trying to reach service: malformed HTTP status code "999"'],
    [302, { location: '/' }, 'the backend attempted to redirect this request, which is not permitted'],
  ];
  let respond = responses[0];
  await serve(installed, ({ url = '' }, response) => {
    if (url === path) return send(response, 200, discovery);
    response.writeHead(respond?.[0] ?? 500, { ...respond?.[1], 'proxy-connection': 'x' });
    return response.end();
  });
  await cluster.waitFor(`apiservice/${version}.${group}`, 'Available');
  const session = connect(config.getCurrentCluster()?.server ?? '', { rejectUnauthorized: false });
  const authorization = `Bearer ${config.getCurrentUser()?.token}`;
  for (const each of responses) {
    respond = each;
    for (const query of ['', '?watch=true']) {
      const request = session.request({ ':path': `${path}/flunders${query}`, authorization });
      const { message } = JSON.parse(Buffer.concat(await request.toArray()).toString('utf8')) as Tree;
      expect(message).toBe(each[2]);
    }
  }
  session.destroy();
});

test('a hung server blocks no other requests, and a missing one is reported as unavailable', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 0 });
  const config = configOf(cluster);
  const installed = await cluster.extensions.install(registration);
  let asked = (): void => {};
  const isAsked = new Promise<void>((resolve) => (asked = resolve));
  await serve(installed, ({ url = '' }, response) => {
    if (url === path) send(response, 200, discovery);
    if (url.endsWith('/flunders')) asked();
  });
  await cluster.waitFor(`apiservice/${version}.${group}`, 'Available');
  const custom = config.makeApiClient(CustomObjectsApi);
  const hanging = custom.listNamespacedCustomObject(flunders).then(
    () => 'replied',
    (error: { readonly body: string }) => (JSON.parse(error.body) as Tree).message,
  );
  await isAsked;
  const { items } = await config.makeApiClient(CoreV1Api).listNamespace();
  expect(items.length).toBeGreaterThan(3);
  server?.closeAllConnections();
  server?.close();
  expect(await hanging).toBe('error trying to reach service: EOF');
});

/**
 * Asks for an upgrade as Go's clients do; returns the status, and, if that is 101, what comes back of what was said.
 */
function upgraded(config: KubeConfig, place: string, headers: Record<string, string | string[]>): Promise<string> {
  const url = new URL(`${config.getCurrentCluster()?.server}${path}/${place}`);
  const authorization = `Bearer ${config.getCurrentUser()?.token}`;
  const all = { connection: 'Upgrade', authorization, 'content-length': 0, ...headers };
  return new Promise((resolve, reject) => {
    const request = openRequest(url, { method: 'POST', headers: all, rejectUnauthorized: false });
    request.on('error', reject);
    request.on('response', async (response) => {
      const body = Buffer.concat(await response.toArray()).toString('utf8');
      resolve(`${response.statusCode} ${body.startsWith('{') ? JSON.parse(body).message : body}`);
    });
    request.on('upgrade', ({ headers: answered }, socket) => {
      socket.write('hello');
      socket.once('data', (said) => {
        resolve(`101 ${answered['x-stream-protocol-version']} ${said}`);
        socket.destroy();
      });
    });
    request.end();
  });
}

test("upgraded connections are proxied to the server with the user's identity", async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 0 });
  const config = configOf(cluster);
  const installed = await cluster.extensions.install(registration);
  await serve(installed, (_request, response) => send(response, 200, discovery));
  const asked: IncomingMessage[] = [];
  server?.on('upgrade', (request: IncomingMessage, socket) => {
    asked.push(request);
    if (request.url?.endsWith('/moved')) return socket.end('HTTP/1.1 302 Found\r\nLocation: /elsewhere\r\n\r\n');
    if (request.url?.endsWith('/shut')) {
      return socket.end('HTTP/1.1 403 Forbidden\r\nContent-Length: 2\r\nConnection: close\r\n\r\nno');
    }
    if (request.headers.upgrade === 'websocket') {
      return new WebSocketServer({ noServer: true }).handleUpgrade(request, socket, Buffer.alloc(0), (webSocket) =>
        webSocket.on('message', (message) => webSocket.send(message)),
      );
    }
    const protocol = 'X-Stream-Protocol-Version: v4.channel.k8s.io';
    socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n${protocol}\r\n\r\n`);
    return socket.pipe(socket);
  });
  await cluster.waitFor(`apiservice/${version}.${group}`, 'Available');

  const console = 'namespaces/default/flunders/one/console?command=sh&stdin=true';
  const protocols = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];
  const spdy = { upgrade: 'SPDY/3.1', 'x-stream-protocol-version': protocols, 'x-remote-user': 'somebody' };
  expect(await upgraded(config, console, spdy)).toBe('101 v4.channel.k8s.io hello');
  expect(asked[0]?.url).toBe(`${path}/${console}`);
  expect(asked[0]?.headers).toMatchObject({ 'x-remote-user': 'kubernetes-admin', upgrade: 'SPDY/3.1' });
  expect(asked[0]?.headers).not.toHaveProperty('authorization');
  expect(asked[0]?.headersDistinct['x-stream-protocol-version']).toEqual(protocols);

  const address = `${config.getCurrentCluster()?.server}${path}/${console}`.replace('https:', 'wss:');
  const headers = { authorization: `Bearer ${config.getCurrentUser()?.token}` };
  const webSocket = new WebSocket(address, ['v5.channel.k8s.io'], { headers, rejectUnauthorized: false });
  await once(webSocket, 'open');
  expect(webSocket.protocol).toBe('v5.channel.k8s.io');
  webSocket.send('hello');
  expect(String((await once(webSocket, 'message'))[0])).toBe('hello');
  webSocket.close();

  expect(await upgraded(config, 'flunders/shut', spdy)).toBe('403 no');
  const trouble = '503 error trying to reach service: ';
  expect(await upgraded(config, 'flunders/moved', spdy)).toBe(
    `${trouble}the backend attempted to redirect this request, which is not permitted`,
  );
  expect(await upgraded(config, console, { ...spdy, authorization: 'Bearer none' })).toBe('401 Unauthorized');
  const elsewhere = console.replace('one', 'two').replace(/^/, '../../other.example.com/v1/');
  expect(await upgraded(config, elsewhere, spdy)).toBe('400 no upgrade is possible');
  server?.closeAllConnections();
  server?.close();
  expect(await upgraded(config, console, spdy)).toMatch(
    /^503 (error trying to reach service: .*refused|service unavailable)/,
  );
});

test('bodies of any type are passed on as they are, both ways', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 0 });
  const config = configOf(cluster);
  const installed = await cluster.extensions.install(registration);
  await serve(installed, async (request, response) => {
    if (request.url === path) return send(response, 200, discovery);
    response.writeHead(200, { 'content-type': `${request.headers.accept}; of=${request.method}` });
    return response.end(
      Buffer.concat([Buffer.from(request.headers['content-type'] ?? ''), ...(await request.toArray())]),
    );
  });
  await cluster.waitFor(`apiservice/${version}.${group}`, 'Available');
  const session = connect(config.getCurrentCluster()?.server ?? '', { rejectUnauthorized: false });
  const authorization = `Bearer ${config.getCurrentUser()?.token}`;
  const body = Buffer.from([0, 255, 10, 13]);
  for (const method of ['POST', 'PUT', 'PATCH']) {
    const head = {
      ':method': method,
      ':path': `${path}/flunders`,
      authorization,
      accept: 'image/png',
      'content-type': 'x/y',
    };
    const request = session.request(head);
    const answered = once(request, 'response');
    request.end(body);
    expect(Buffer.concat(await request.toArray())).toEqual(Buffer.concat([Buffer.from('x/y'), body]));
    expect((await answered)[0]).toMatchObject({ ':status': 200, 'content-type': `image/png; of=${method}` });
  }
  session.destroy();
});
