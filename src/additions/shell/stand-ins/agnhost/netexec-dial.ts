/**
 * The endpoint `/dial` of `agnhost netexec`, with which Kubernetes' e2e tests check that one pod can reach another. For
 * example, `/dial?host=10.0.0.5&port=8080&request=hostname&tries=2` requests `/hostname` from that address twice, and
 * responds with `{"responses":["web-0","web-0"]}`.
 */
import { createSocket } from 'node:dgram';
import type { ServerResponse } from 'node:http';
import { joinHostPort } from '../../../../base/host-port.ts';
import type { Container } from '../../../node-pods/container/container.ts';
import { connectDatagrams } from '../datagrams.ts';
import { ask, reasonInGo } from '../http-asking.ts';
import { respond } from '../http-serving.ts';
import { refuse } from './command.ts';
import { goJson, parseInteger, quoted } from './go.ts';

const responseMs = 5_000;
const triesMax = 1_000;

interface Target {
  readonly host: string;
  readonly port: number;
  readonly request: string;
}

/** Resolves with the response. Rejects with the error message of Go. */
type Dialer = (container: Container, target: Target) => Promise<string>;

const dialers: Readonly<Record<string, Dialer>> = { '': dialHttp, http: dialHttp, udp: dialUdp };

export async function dial(container: Container, { searchParams }: URL, response: ServerResponse): Promise<void> {
  const given = (name: string): string => searchParams.get(name) ?? '';
  const tries = given('tries') === '' ? 1 : parseInteger(given('tries'));
  const port = parseInteger(given('port'));
  const host = given('host');
  const request = given('request');
  const protocol = given('protocol').toLowerCase();
  if (tries === null || tries > triesMax) {
    return refuse(
      response,
      400,
      `tries parameter is invalid. strconv.Atoi: parsing ${quoted(given('tries'))}: invalid syntax`,
    );
  }
  if (request === '') return refuse(response, 400, 'request parameter not specified. <nil>');
  const dialer = Object.hasOwn(dialers, protocol) ? dialers[protocol] : undefined;
  if (dialer === undefined) return refuse(response, 400, `unsupported protocol. ${given('protocol')}`);
  if (port === null || port < 0 || port > 65_535) {
    return refuse(response, 400, `host and/or port param are invalid. address ${given('port')}: invalid port`);
  }
  const responses: string[] = [];
  const errors: string[] = [];
  let last = '';
  for (let count = 0; count < tries; count += 1) {
    last = '';
    try {
      last = await dialer(container, { host, port, request });
      responses.push(last);
    } catch (error) {
      errors.push((error as Error).message);
    }
  }
  respond(response, 200, goJson({ ...(last === '' ? {} : { responses }), ...(errors.length === 0 ? {} : { errors }) }));
}

async function dialHttp(container: Container, { host, port, request }: Target): Promise<string> {
  const place = joinHostPort(host, port);
  const url = `http://${place}/${request}`;
  try {
    const { body } = await ask(container, new URL(url), {
      timeoutMs: responseMs,
      headers: { 'User-Agent': 'Go-http-client/1.1' },
    });
    return body.toString('utf8');
  } catch (error) {
    throw new Error(`Get ${quoted(url)}: ${reasonInGo(error, place)}`, { cause: error });
  }
}

function dialUdp(container: Container, { host, port, request }: Target): Promise<string> {
  const address = container.resolve(host);
  const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4');
  return new Promise<string>((resolve, reject) => {
    const fail = (reason: string): void => reject(new Error(`reading from udp connection failed. err:'${reason}'`));
    const timer = setTimeout(() => fail(`read udp ${host}:${port}: i/o timeout`), responseMs);
    socket.once('close', () => clearTimeout(timer));
    socket.once('error', (error) => fail(reasonInGo(error, `${host}:${port}`, 'udp')));
    socket.once('message', (message) => (message.length === 0 ? fail('<nil>') : resolve(message.toString('utf8'))));
    connectDatagrams(container, socket, address, port).then(() => socket.send(request), reject);
  }).finally(() => socket.close());
}
