/**
 * Threads end while clients send them bodies over HTTP/2 and HTTP/1.1: masters and the container of a pod are killed.
 * Node.js would abort the whole process if such a thread ended in the middle of reading a body, and this program would
 * not complete.
 * `THREAD_ENDS` says how often this is repeated, and `THREAD_ENDS_MINUTES` how long at most.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type ClientHttp2Session, connect, type SecureClientSessionOptions } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { Cluster } from 'threemaster';

const ends = Number(process.env['THREAD_ENDS'] ?? 12);
/** Pods take longer to come than masters. */
const containerEnds = Math.min(ends, 20);
/** For the masters: a busy machine comes to fewer ends. */
const endsForMs = Number(process.env['THREAD_ENDS_MINUTES'] ?? 15) * 60_000;
/** Answers between one end and the next: the connections are in full use then. */
const answersBetween = 60;
/** Refused once it has been read, and so cheap for the cluster. */
const body = 'x'.repeat(2_000);

const folder = mkdtempSync(join(tmpdir(), 'threemaster-ends-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
const server = join(folder, 'server.mjs');
writeFileSync(
  server,
  `import { createServer } from 'node:http2';
  const server = createServer((request, response) => request.resume().on('end', () => response.end('taken')));
  export default () => void server.listen(8080);`,
);

/** Counts answers, and tells when there are enough. */
class Answers {
  #count = 0;
  #wanted = 0;
  #reached = (): void => {};

  /** Resolves after so many more answers. */
  more(answers: number): Promise<void> {
    this.#wanted = this.#count + answers;
    return new Promise((resolve) => {
      this.#reached = resolve;
    });
  }

  add(answers: number): void {
    this.#count += answers;
    if (this.#count >= this.#wanted) this.#reached();
  }
}

/** Connections that are opened again whenever they end. */
class Connections implements Disposable {
  readonly #open: () => TLSSocket | ClientHttp2Session;
  readonly #present = new Set<TLSSocket | ClientHttp2Session>();
  #isOn = true;

  constructor(count: number, open: () => TLSSocket | ClientHttp2Session) {
    this.#open = open;
    for (let connection = 0; connection < count; connection += 1) this.#connect();
  }

  [Symbol.dispose](): void {
    this.#isOn = false;
    for (const connection of this.#present) connection.destroy();
  }

  #connect(): void {
    if (!this.#isOn) return;
    const connection = this.#open();
    this.#present.add(connection);
    connection.on('error', () => {});
    connection.on('close', () => {
      this.#present.delete(connection);
      setTimeout(() => this.#connect(), 10);
    });
  }
}

/** Clients of HTTP/1.1 over TLS that send requests without waiting for the replies. */
class PipelinedLoad implements Disposable {
  readonly answers = new Answers();
  readonly #port: number;
  readonly #request: string;
  readonly #connections: Connections;

  constructor(url: string, head: readonly string[], clients: number) {
    this.#port = Number(new URL(url).port);
    this.#request = [...head, 'Host: cluster', `Content-Length: ${body.length}`, '', body].join('\r\n');
    this.#connections = new Connections(clients, () => this.#connect());
  }

  [Symbol.dispose](): void {
    this.#connections[Symbol.dispose]();
  }

  #connect(): TLSSocket {
    const socket = connectTls({ host: '127.0.0.1', port: this.#port, rejectUnauthorized: false });
    const send = (requests: number): void => {
      for (let request = 0; request < requests; request += 1) socket.write(this.#request);
    };
    socket.on('secureConnect', () => send(8));
    socket.on('data', (bytes) => {
      const answers = bytes.toString('latin1').split('HTTP/1.1 ').length - 1;
      this.answers.add(answers);
      send(answers);
    });
    return socket;
  }
}

/** Clients of HTTP/2 that keep sending bodies to one address, through every end of the connection. */
class Load implements Disposable {
  readonly answers = new Answers();
  readonly #url: string;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #tls: SecureClientSessionOptions;
  readonly #connections: Connections;

  constructor(
    url: string,
    headers: Readonly<Record<string, string>>,
    clients: number,
    tls: SecureClientSessionOptions = {},
  ) {
    this.#url = url;
    this.#tls = tls;
    this.#headers = headers;
    this.#connections = new Connections(clients, () => this.#connect());
  }

  [Symbol.dispose](): void {
    this.#connections[Symbol.dispose]();
  }

  #connect(): ClientHttp2Session {
    const session = connect(this.#url, { rejectUnauthorized: false, ...this.#tls });
    session.on('connect', () => {
      for (let stream = 0; stream < 8; stream += 1) this.#send(session);
    });
    return session;
  }

  #send(session: ClientHttp2Session): void {
    if (session.closed || session.destroyed) return;
    const stream = session.request(this.#headers);
    stream.on('error', () => {});
    stream.on('response', () => this.answers.add(1));
    stream.on('close', () => setImmediate(() => this.#send(session)));
    stream.resume();
    stream.end(body);
  }
}

await using cluster = await Cluster.start({ masters: 7, nodes: 1, runtime: 'worker', images: { server } });

async function endMasters(): Promise<void> {
  const { url, token } = cluster.access;
  const headers = {
    ':method': 'POST',
    ':path': '/api/v1/namespaces/default/configmaps',
    authorization: `Bearer ${token}`,
  };
  using load = new Load(url, headers, 3);
  const head = ['POST /api/v1/namespaces/default/configmaps HTTP/1.1', `Authorization: Bearer ${token}`];
  using pipelined = new PipelinedLoad(url, head, 3);
  const untilMs = performance.now() + endsForMs;
  let end = 0;
  while (end < ends && performance.now() < untilMs) {
    await Promise.all([load.answers.more(answersBetween), pipelined.answers.more(answersBetween)]);
    const leader = await cluster.leader();
    const others = cluster.masters().filter((name) => name !== leader.name);
    // Three at a time, which leaves a majority: most of the time goes into starting them again.
    const killed = [leader, ...others.slice(0, 2).map((name) => cluster.member(name))];
    await Promise.all(killed.map((master) => master.kill()));
    await Promise.all(killed.map((master) => master.restart()));
    end += killed.length;
  }
  console.log(`${end} masters were killed under load`);
}

/** The servers of etcd's API have their own threads, which end with their masters. */
async function endMastersOfEtcd(): Promise<void> {
  await using store = await Cluster.start({ masters: 3, nodes: 0, serveEtcd: true });
  const { etcd } = store.access;
  if (etcd === null) throw new Error("the store does not serve etcd's API");
  const tls = { cert: readFileSync(etcd.certFile), key: readFileSync(etcd.keyFile) };
  const headers = { ':method': 'POST', ':path': '/etcdserverpb.KV/Put', 'content-type': 'application/grpc' };
  for (const [index, master] of store.masters().entries()) {
    using load = new Load(etcd.endpoints[index] ?? '', headers, 3, tls);
    await load.answers.more(answersBetween);
    await store.kill(master);
    await store.restart(master);
  }
}

async function endContainers(): Promise<void> {
  for (let end = 0; end < containerEnds; end += 1) {
    const name = `server-${end}`;
    const containers = [{ name: 'main', image: 'server' }];
    await cluster.api.create({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace: 'default' },
      spec: { containers },
    });
    const pod = await cluster.waitFor(`pod/${name}`, 'Ready');
    const { podIP } = (pod as unknown as { status: { podIP: string } }).status;
    using load = new Load(`http://${podIP}:8080`, { ':method': 'POST', ':path': '/' }, 2);
    await load.answers.more(answersBetween);
    await cluster.api.delete(`pod/${name}`, { body: { gracePeriodSeconds: 0 } });
  }
}

await endMastersOfEtcd();
await endContainers();
await endMasters();
await cluster.ready();
