/**
 * The NameServer port alone: the messages of clients, and its questions to the machine's name servers. The test starts
 * these name servers itself.
 */
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type DecodedPacket, decode, encode, type Packet } from 'dns-packet';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type {
  NameAnswer,
  NameRecord,
  NameServerEvent,
  Question,
} from '../../../src/kubernetes/ports/name-server-port.ts';
import { connectionsMax } from '../../../src/platform/io/names/limits.ts';
import { nameServerWith } from '../../../src/platform/io/names/name-server.ts';
import type { Port } from '../../../src/runtime/actor/port.ts';

const host = '127.0.0.1';
const closers: (() => void)[] = [];
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'threemaster-names-'));
});
afterEach(() => {
  for (const close of closers.splice(0)) close();
  rmSync(folder, { recursive: true });
});

type Answering = (question: Question) => Partial<NameAnswer> | 'forward' | 'forward locally' | 'silence';

/** Starts a server that answers as `answering` says; resolves with its port. */
async function serve(answering: Answering, servers: readonly string[] = []): Promise<number> {
  const opened: { port?: Port } = {};
  const hostsFile = join(folder, 'hosts');
  const listening = new Promise<number>((resolve, reject) => {
    opened.port = nameServerWith({ hostsFile, servers }, (event) => {
      const told = event as NameServerEvent;
      if (told.type === 'listening') return resolve(told.port);
      if (told.type === 'failed') return reject(new Error(told.message));
      const { query, question } = told;
      const answer = answering(question);
      if (answer === 'silence') return undefined;
      if (typeof answer === 'string') {
        const isLocal = answer === 'forward locally';
        return opened.port?.handle({ type: 'forward', query, question, before: [], isLocal });
      }
      const empty = { code: 'NOERROR', isAuthoritative: true, answers: [], authorities: [], additionals: [] };
      return opened.port?.handle({ type: 'answer', query, answer: { ...empty, ...answer } });
    });
  });
  closers.push(() => opened.port?.close());
  opened.port?.handle({ type: 'listen', host, port: 0 });
  return listening;
}

const addresses =
  (count: number): Answering =>
  ({ name }) => ({
    answers: Array.from(
      { length: count },
      (_, index): NameRecord => ({ name, ttl: 5, type: 'A', data: `10.0.0.${index}` }),
    ),
  });

const question = (name: string, type = 'A', rest: Partial<Packet> = {}): Buffer =>
  encode({ type: 'query', id: 7, flags: 0x100, questions: [{ name, type: type as 'A' }], ...rest });

/** Sends datagrams; resolves with the first answer, which may be that to a later message. */
async function ask(port: number, ...messages: readonly Uint8Array[]): Promise<DecodedPacket> {
  const socket = createSocket('udp4');
  closers.push(() => socket.close());
  const answered = once(socket, 'message') as Promise<[Buffer]>;
  for (const message of messages) socket.send(message, port, host);
  const [bytes] = await answered;
  return decode(bytes);
}

function framed(...messages: readonly Uint8Array[]): Buffer {
  return Buffer.concat(
    messages.flatMap((message) => [Buffer.from([message.length >> 8, message.length & 255]), message]),
  );
}

async function connected(port: number): Promise<Socket> {
  const socket = connect({ host, port });
  closers.push(() => socket.destroy());
  await once(socket, 'connect');
  return socket;
}

/** Reads messages until the other side has ended. */
async function answersOf(socket: Socket): Promise<readonly DecodedPacket[]> {
  const chunks: Buffer[] = [];
  for await (const chunk of socket) chunks.push(chunk as Buffer);
  const answers: DecodedPacket[] = [];
  for (let rest = Buffer.concat(chunks); rest.length > 0; rest = rest.subarray(2 + rest.readUInt16BE(0))) {
    answers.push(decode(rest.subarray(2)));
  }
  return answers;
}

test('a response has the answer, and the ID and letter case of the query', async () => {
  const port = await serve(addresses(1));
  const answer = await ask(port, question('Web.Shop'));
  expect(answer).toMatchObject({
    id: 7,
    type: 'response',
    flag_aa: true,
    flag_rd: true,
    flag_ra: true,
    flag_tc: false,
  });
  expect(answer.questions).toEqual([{ name: 'Web.Shop', type: 'A', class: 'IN' }]);
  expect(answer.answers).toMatchObject([{ name: 'Web.Shop', type: 'A', ttl: 5, data: '10.0.0.0' }]);
});

test('an oversized response is truncated over UDP and complete over TCP', async () => {
  const port = await serve(addresses(200));
  const plain = await ask(port, question('many'));
  expect(plain.flag_tc).toBe(true);
  // 16 bytes each, because the name is a pointer to that of the question.
  expect(plain.answers).toHaveLength(Math.floor((512 - 12 - 10) / 16));
  const options = {
    type: 'OPT',
    name: '.',
    udpPayloadSize: 1232,
    extendedRcode: 0,
    ednsVersion: 0,
    flags: 0,
    flag_do: false,
  };
  const larger = await ask(port, question('many', 'A', { additionals: [{ ...options, type: 'OPT', options: [] }] }));
  expect(larger.answers?.length).toBeGreaterThan(70);
  expect(larger.additionals).toMatchObject([{ type: 'OPT', ednsVersion: 0 }]);
  const socket = await connected(port);
  socket.end(framed(question('many'), question('more')));
  const answers = await answersOf(socket);
  expect(answers.map((each) => [each.flag_tc, each.answers?.length])).toEqual([
    [false, 200],
    [false, 200],
  ]);
});

test('Node.js retries a truncated response over TCP', async () => {
  const port = await serve(addresses(200));
  const resolver = new Resolver({ timeout: 2_000 });
  resolver.setServers([`${host}:${port}`]);
  expect(await resolver.resolve4('many.example')).toHaveLength(200);
});

test('additional records are dropped first, without forcing a retry', async () => {
  const additionals = Array.from(
    { length: 40 },
    (_, index): NameRecord => ({ name: `target-${index}.shop`, ttl: 5, type: 'A', data: '10.0.0.1' }),
  );
  const port = await serve((asked) => ({ ...(addresses(3)(asked) as object), additionals }));
  const answer = await ask(port, question('web'));
  expect(answer).toMatchObject({ flag_tc: false });
  expect(answer.answers).toHaveLength(3);
  expect(answer.additionals?.length).toBeLessThan(40);
});

const bytes = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const headOf = (counts: string, flags = '0100'): string => `0007 ${flags} ${counts}`;

test.each<[string, Buffer, string | null]>([
  ['nothing', Buffer.alloc(0), null],
  ['half a head', bytes('0007 0100'), null],
  ['an answer', bytes(`${headOf('0001 0000 0000 0000', '8180')} 0161 00 0001 0001`), null],
  ['no question', bytes(headOf('0000 0000 0000 0000')), 'FORMERR'],
  ['many questions', bytes(headOf('ffff 0000 0000 0000')), 'FORMERR'],
  ['a question with answers', bytes(`${headOf('0001 ffff 0000 0000')} 0161 00 0001 0001`), 'FORMERR'],
  ['a name that is cut', bytes(`${headOf('0001 0000 0000 0000')} 3f61`), 'FORMERR'],
  ['a question without its type', bytes(`${headOf('0001 0000 0000 0000')} 0161 00`), 'FORMERR'],
  ['a name that points to itself', bytes(`${headOf('0001 0000 0000 0000')} c00c 0001 0001`), 'FORMERR'],
  ['a name that points into the head', bytes(`${headOf('0001 0000 0000 0000')} c000 0001 0001`), 'FORMERR'],
  ['a label of an unknown kind', bytes(`${headOf('0001 0000 0000 0000')} 8061 00 0001 0001`), 'FORMERR'],
  ['options that are cut', bytes(`${headOf('0001 0000 0000 0001')} 0161 00 0001 0001 00 0029`), 'FORMERR'],
  ['a message of another kind', bytes(`${headOf('0001 0000 0000 0000', '2800')} 0161 00 0006 0001`), 'NOTIMP'],
  ['another class', bytes(`${headOf('0001 0000 0000 0000')} 0161 00 0010 0003`), 'REFUSED'],
])('%s is refused, and the next question answered', async (_, message, code) => {
  const port = await serve(addresses(1));
  const next = question('next');
  next.writeUInt16BE(99, 0);
  // What gets no answer is followed by the answer to what came next.
  const answer = await ask(port, message, next);
  expect(answer.id === 99 ? null : (answer as unknown as { rcode: string }).rcode).toBe(code);
  expect((await ask(port, question('web'))).answers).toHaveLength(1);
});

test('a client with a newer EDNS version gets the supported version', async () => {
  const port = await serve(addresses(1));
  const answer = await ask(
    port,
    bytes(`${headOf('0001 0000 0000 0001')} 0161 00 0001 0001 00 0029 1000 00 01 0000 0000`),
  );
  expect(answer.additionals).toMatchObject([{ type: 'OPT', extendedRcode: 1, ednsVersion: 0 }]);
});

test('idle connections and 64 KiB of garbage do not block other clients', async () => {
  const port = await serve(addresses(1));
  const idle = await Promise.all(Array.from({ length: connectionsMax }, () => connected(port)));
  idle[0]?.write(Buffer.from([0xff]));
  const nonsense = await connected(port);
  nonsense.end(framed(Buffer.alloc(65_535, 0xc0), question('web')));
  const answers = await answersOf(nonsense);
  // The nonsense says that it is an answer, and so gets none.
  expect(answers.map(({ id }) => id)).toEqual([7]);
  await expect.poll(() => idle.filter(({ destroyed, readableEnded }) => destroyed || readableEnded).length).toBe(1);
});

test('a pending query does not block others', async () => {
  const port = await serve((asked) =>
    asked.name === 'slow' ? 'silence' : (addresses(1)(asked) as Partial<NameAnswer>),
  );
  const socket = await connected(port);
  socket.write(framed(question('slow'), question('web')));
  const [chunk] = (await once(socket, 'data')) as [Buffer];
  expect(decode(chunk.subarray(2)).questions?.[0]?.name).toBe('web');
});

test('external names are resolved from the hosts file or upstream servers', async () => {
  const asked: string[] = [];
  const outside = await serve(({ name, type }) => {
    asked.push(`${name} ${type}`);
    if (type === 'TXT') return { answers: [{ name, ttl: 9, type, data: ['some', 'text'] }] };
    if (type === 'SRV')
      return { answers: [{ name, ttl: 9, type, data: { priority: 1, weight: 2, port: 3, target: 'a.b' } }] };
    return name === 'known.example'
      ? { answers: [{ name, ttl: 9, type: 'A', data: '10.9.9.9' }] }
      : { code: 'NXDOMAIN' };
  });
  writeFileSync(join(folder, 'hosts'), '10.1.1.1 printer printer.example # in the hall\n');
  const port = await serve(({ name }) => (name.includes('.') ? 'forward' : 'forward locally'), [`${host}:${outside}`]);
  const told = async (name: string, type = 'A') => {
    const answer = await ask(port, question(name, type));
    const { rcode } = answer as unknown as { rcode: string };
    return [rcode, ...(answer.answers ?? []).map((each) => ('data' in each ? each.data : ''))];
  };
  expect(await told('printer')).toEqual(['NOERROR', '10.1.1.1']);
  expect(await told('Printer.Example')).toEqual(['NOERROR', '10.1.1.1']);
  expect(await told('printer.example', 'AAAA')).toEqual(['NOERROR']);
  expect(await told('1.1.1.10.in-addr.arpa', 'PTR')).toEqual(['NOERROR', 'printer', 'printer.example']);
  expect(await told('localhost')).toEqual(['NOERROR', '127.0.0.1']);
  expect(await told('unknown')).toEqual(['NXDOMAIN']);
  expect(asked).toEqual([]);
  expect(await told('known.example')).toEqual(['NOERROR', '10.9.9.9']);
  expect(await told('unknown.example')).toEqual(['NXDOMAIN']);
  expect(await told('known.example', 'TXT')).toEqual(['NOERROR', [Buffer.from('some'), Buffer.from('text')]]);
  expect(await told('known.example', 'SRV')).toEqual(['NOERROR', { priority: 1, weight: 2, port: 3, target: 'a.b' }]);
  expect(await told('known.example', 'TLSA')).toEqual(['NOTIMP']);
});

test('never forwards a query to itself', async () => {
  const ports: number[] = [];
  const servers: string[] = [];
  ports.push(await serve(() => 'forward', servers));
  servers.push(`${host}:${ports[0]}`);
  const answer = await ask(ports[0] ?? 0, question('a.example'));
  expect(answer).toMatchObject({ rcode: 'SERVFAIL' });
});

test('reports a port in use', async () => {
  const port = await serve(addresses(1));
  const taken = new Promise<NameServerEvent>((resolve) => {
    const second = nameServerWith({ hostsFile: '' }, (event) => resolve(event as NameServerEvent));
    closers.push(() => second.close());
    second.handle({ type: 'listen', host, port });
  });
  expect(await taken).toMatchObject({ type: 'failed', host, port, message: expect.stringContaining('EADDRINUSE') });
});
