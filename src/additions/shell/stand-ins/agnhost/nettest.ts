/**
 * `agnhost nettest`: sends requests to all pods of its Service and counts those that it receives. Models
 * test/images/agnhost/nettest.
 */

import { joinHostPort } from '../../../../base/host-port.ts';
import type { AsyncCall } from '../async-tool.ts';
import { delay } from '../delay.ts';
import { ask } from '../http-asking.ts';
import { bodyOf, respond, serve, serveUntilEnd } from '../http-serving.ts';
import { command, endingLater, route } from './command.ts';
import { int, text } from './flags.ts';
import { accessOf, askCluster } from './in-cluster.ts';

const pauseMs = 5_000;
const timeoutMs = 300_000;
const rounds = 15;
const logLinesMax = 500;

/** The data at /read. */
interface State {
  readonly Hostname: string;
  readonly Sent: Record<string, number>;
  readonly Received: Record<string, number>;
  readonly Errors: string[];
  readonly Log: string[];
  StillContactingPeers: boolean;
}

export const nettest = command({
  summary: 'Finds out whether all pods of a service reach each other',
  flags: {
    port: int(8_080, 'Port'),
    peers: int(8, 'How many pods there have to be'),
    service: text('nettest', 'The service whose pods they are'),
    namespace: text('default', 'The namespace of this pod'),
    'delay-shutdown': int(0, 'Seconds to go on after SIGTERM'),
  },
  async run(call, { port, peers, service, namespace, 'delay-shutdown': seconds }, log) {
    const { hostname } = call.container;
    const state: State = {
      Hostname: hostname,
      Sent: {},
      Received: {},
      Errors: [],
      Log: [],
      StillContactingPeers: true,
    };
    const isEnough = (seen: Readonly<Record<string, number>>): boolean => Object.keys(seen).length >= peers;
    const { promise: ended, resolve } = Promise.withResolvers<number>();
    const quit = (): void => resolve(0);
    const handler = route({
      '/quit': () => quit(),
      '/read': (_request, _url, response) => respond(response, 200, JSON.stringify(state, null, '\t')),
      '/status': (_request, _url, response) =>
        respond(
          response,
          200,
          isEnough(state.Sent) && isEnough(state.Received) ? 'pass' : state.StillContactingPeers ? 'running' : 'fail',
        ),
      '/write': async (request, _url, response) => {
        const { Source: source = '' } = JSON.parse((await bodyOf(request)).toString('utf8')) as {
          readonly Source?: string;
        };
        if (source === '') state.Errors.push(`${hostname}: Got request with no source`);
        else state.Received[source] = (state.Received[source] ?? 0) + 1;
        respond(response, 200, `${JSON.stringify({ Hostname: hostname })}\n`);
      },
    });
    const server = await serve(call.container, port, handler);
    contactOthers(call, state, `/api/v1/namespaces/${namespace}/endpoints/${service}`, peers).catch((error: Error) => {
      log.print(error.message);
      state.StillContactingPeers = false;
    });
    return serveUntilEnd(endingLater(call, seconds), [server], ended);
  },
});

async function contactOthers(call: AsyncCall, state: State, path: string, peers: number): Promise<void> {
  const note = (line: string): void => {
    state.Log.push(line);
    if (state.Log.length > logLinesMax) state.Log.shift();
  };
  const access = await accessOf(call);
  const find = async (): Promise<readonly string[]> => {
    const { status, body } = await askCluster(call, access, path);
    if (status !== 200) note(`Unable to read the endpoints: ${body.toString('utf8')}`);
    return status === 200 ? targetsIn(body.toString('utf8')) : [];
  };
  const wait = (): Promise<void> => delay(pauseMs, { signal: call.over });
  const endMs = performance.now() + timeoutMs;
  for (let found = await find(); found.length < peers && performance.now() < endMs; found = await find()) {
    note(
      `There are ${found.length} endpoints, which is less than ${peers} as expected. Waiting for all endpoints to come up.`,
    );
    await wait();
  }
  // The search is repeated, because some pods start later.
  for (let round = 0; round < rounds; round += 1) {
    for (const target of await find()) {
      note(`Attempting to contact ${target}`);
      try {
        const body = JSON.stringify({ Dest: target, Source: state.Hostname });
        const { body: said } = await ask(call.container, new URL('/write', target), {
          method: 'POST',
          body,
          timeoutMs: pauseMs,
        });
        const { Hostname: name } = JSON.parse(said.toString('utf8')) as { readonly Hostname: string };
        state.Sent[name] = (state.Sent[name] ?? 0) + 1;
      } catch (error) {
        note(`Warning: unable to contact the endpoint "${target}": ${(error as Error).message}`);
      }
    }
    await wait();
  }
  state.StillContactingPeers = false;
}

interface Endpoints {
  readonly subsets?: readonly {
    readonly addresses?: readonly { readonly ip: string }[];
    readonly ports?: readonly { readonly port: number }[];
  }[];
}

function targetsIn(text: string): readonly string[] {
  const { subsets = [] } = JSON.parse(text) as Endpoints;
  return subsets.flatMap(({ addresses = [], ports = [] }) =>
    addresses.flatMap(({ ip }) => ports.map(({ port }) => `http://${joinHostPort(ip, port)}`)),
  );
}
